/** The menu of scenes, and the options of the current one. */
import { SWAPPED } from 'virtual:source-links'
import { OWN_PLAY } from '../../exercises/build/grader/own-run.ts'
import { LESSONS, MENU, STORY_FILE, usualVariant } from '../world/catalogue.ts'
import { addressOf, OPENING, type Scene } from '../world/scene.ts'
import { IS_EMBEDDED } from './mode.ts'
import { Swapped, type SwappedProps } from './swapped.tsx'

export function Header({ scene, playback, open }: SwappedProps) {
  const { endings, counts, bug, steps } = playback.run
  const { play, seed, servers, variant, yours } = scene
  const usual = bug === '' ? 'the usual ending' : 'the server with the bug'
  const go = (change: Partial<Scene>) => void open({ ...OPENING, yours, play, seed, ...change })
  const goTo = (next: string) => go({ play: next, seed: OPENING.seed, variant: usualVariant(next) })

  // A "Try it" or a solution belongs to its page, which must stay open for the lab to run it.
  const target = playback.run.edited.applied.length > 0 ? '_blank' : '_top'
  if (IS_EMBEDDED) {
    return (
      <a class="expand" href={`?${addressOf(scene)}`} target={target} rel="opener">
        Open in the lab ↗
      </a>
    )
  }

  return (
    <header>
      <h1>
        <a class="home" href="../index.html" target="_self">
          ZooKeeper from scratch
        </a>
      </h1>
      <div class="choices">
        <SceneMenu play={play} onChange={goTo} />
        {counts.length > 1 && (
          <select
            aria-label="Servers"
            style={{ flexShrink: 0 }}
            value={servers || counts[0]}
            onChange={({ currentTarget: { value } }) =>
              go({ servers: Number(value) === counts[0] ? 0 : Number(value) })
            }
          >
            {counts
              .toSorted((a, b) => a - b)
              .map((count) => (
                <option key={count} value={count}>
                  {count} servers
                </option>
              ))}
          </select>
        )}
        {Object.keys(endings).length > 0 && (
          <select
            aria-label="Ending"
            value={variant}
            onChange={(event) => go({ variant: event.currentTarget.value })}
          >
            <option value="">{play === STORY_FILE.play ? 'the first story' : usual}</option>
            {Object.entries(endings).map(([name, meaning]) => (
              <option key={name} value={name}>
                {meaning}
              </option>
            ))}
          </select>
        )}
        {(steps.length === 0 || play === STORY_FILE.play) && bug === '' && (
          <button
            type="button"
            class="quiet seed"
            title="The seed decides all delays and other random choices. Click for the next seed."
            onClick={() => go({ seed: seed + 1n, servers, variant })}
          >
            seed {String(seed)} ↻
          </button>
        )}
      </div>
      <nav class="lessons" aria-label="Lessons">
        <span>New here? Lessons</span>
        {LESSONS.map((lesson, i) => (
          <button
            type="button"
            key={lesson.play}
            title={lesson.title}
            aria-label={`${i + 1}: ${lesson.title}`}
            aria-current={lesson.play === play ? 'step' : undefined}
            onClick={() => goTo(lesson.play)}
          >
            {i + 1}
          </button>
        ))}
      </nav>
      {SWAPPED.length > 0 && <Swapped {...{ scene, playback, open }} />}
    </header>
  )
}

function SceneMenu({ play, onChange }: { play: string; onChange: (play: string) => void }) {
  const isListed = MENU.some(([, entries]) => entries.some((entry) => entry.play === play))
  return (
    <select
      aria-label="Scene"
      value={play}
      onChange={(event) => onChange(event.currentTarget.value)}
    >
      {MENU.map(([heading, entries]) => (
        <optgroup key={heading} label={heading}>
          {entries.map((entry) => (
            <option key={entry.play} value={entry.play}>
              {entry.title}
            </option>
          ))}
        </optgroup>
      ))}
      {!isListed && <option value={play}>{unlistedTitleOf(play)}</option>}
    </select>
  )
}

function unlistedTitleOf(play: string): string {
  if (play === STORY_FILE.play) return STORY_FILE.title
  if (play === OWN_PLAY) return 'Build your own ZooKeeper'
  return /^\d\d$/.test(play) ? `Chapter ${play}: the full run` : `Museum: ${play}`
}
