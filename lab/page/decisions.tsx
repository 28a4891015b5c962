/** Links the servers' latest decisions to the lines of `src/` that made them. */
import { NOTE_LINKS, STEP_LINKS } from 'virtual:source-links'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import type { NoteLinks } from '../source-links.ts'
import { EXHIBITS } from '../world/catalogue.ts'
import type { Paragraph } from '../world/narration.ts'
import type { Clock } from './clock.ts'
import { openCode, requestCode } from './code-request.ts'
import type { Playback } from './playback.ts'

/** Converting between beats and milliseconds is not exact. */
const ROUNDING = 1e-6

/** Undefined if no machine of `src/` has said this. */
export function linksOf({ name, text }: Pick<Paragraph, 'name' | 'text'>): NoteLinks | undefined {
  return NOTE_LINKS.find(({ note, pattern }) => note === name && new RegExp(pattern).test(text))
}

interface DecisionLinkProps {
  readonly playback: Playback
  readonly clock: Clock
  /** The scene's name. */
  readonly play: string
}

/** The link opens the website's code pane, which then follows whenever the playback stops. */
export function DecisionLink({ playback, play, clock: { beat, isPlaying } }: DecisionLinkProps) {
  const stop = isPlaying ? null : beat
  const step = useMemo(
    () => (stop === null ? null : decisionsAt(playback, play, stop)),
    [playback, stop],
  )

  const opening = useRef(step)
  useEffect(() => {
    if (step !== null && step !== opening.current) requestCode({ ...step, opens: false })
  }, [step])

  const decision = step?.decisions[step.chosen]
  if (!step || !decision) return null
  return (
    <a
      class="decision"
      href={decision.url}
      title={decision.text}
      onClick={(event) => openCode(event, step)}
    >
      Code: {decision.function}
    </a>
  )
}

/**
 * A chapter's scene names the code for its steps: the servers commit something at most steps, but
 * that seldom decides what the step is about. In an exhibit, the planted bug decides.
 */
function decisionsAt(playback: Playback, play: string, beat: number) {
  const isExhibit = EXHIBITS.some((one) => one.play === play)
  if (!play.startsWith('scene-') && !isExhibit) return narratedAt(playback, beat)

  const code = playback.run.steps[playback.stepAt(beat)]?.code
  if (code === 'narrated') return narratedAt(playback, beat)

  const link = code && STEP_LINKS[code]
  const decisions = link
    ? [{ function: code, url: new URL(link, location.href).href, text: '' }]
    : []
  return { decisions, chosen: 0 }
}

/** At a step of a scene, the decisions since the step before. Elsewhere, the latest ones. */
function narratedAt(playback: Playback, beat: number) {
  const { paragraphs, steps } = playback.run
  const now = playback.timeAt(beat + ROUNDING)
  const past = paragraphs.filter(({ at }) => at <= now)
  const index = playback.stepAt(beat)
  const isAtStep = index > 0 && beat < playback.beatAt(steps[index]!.at) + ROUNDING
  const since = isAtStep ? steps[index - 1]!.at : (past.findLast(linksOf)?.at ?? 0) - ROUNDING

  const decisions = past.flatMap((paragraph) => {
    const links = paragraph.at > since && linksOf(paragraph)
    if (!links) return []
    const { href } = new URL(links.code, location.href)
    return { ...links, url: href, text: `${paragraph.host}: ${paragraph.text}` }
  })

  const highest = Math.max(...decisions.map(({ rank }) => rank))
  return { decisions, chosen: decisions.findLastIndex(({ rank }) => rank === highest) }
}
