/** What the machines and the director say, up to the moment that is shown. */
import { places } from 'virtual:source-links'
import { useEffect, useRef } from 'preact/hooks'
import type { Paragraph } from '../world/narration.ts'
import { inPlainWords, plainTable } from './labels.ts'
import type { Playback } from './playback.ts'
import { Terms } from './terms.tsx'

/** How many paragraphs stay. */
const KEPT = 60

export interface NarrationProps {
  readonly playback: Playback
  /** From which paragraph on a reader reads, and how many there have been. */
  readonly since: number
  readonly count: number
  /** Whether the show has stopped for the reader, and goes on at a press of Play. */
  readonly isPaused: boolean
  readonly seek: (at: number) => void
}

export function Narration({ playback, since, count, isPaused, seek }: NarrationProps) {
  const list = useRef<HTMLOListElement>(null)
  useEffect(() => {
    const { current } = list
    if (current === null) return
    // Down to the latest paragraph, but not past its first line. What appears above or below the
    // list may leave it less room.
    const reveal = () => {
      current.scrollTop = (current.lastElementChild as HTMLElement | null)?.offsetTop ?? 0
    }
    const observer = new ResizeObserver(reveal)
    observer.observe(current)
    return () => observer.disconnect()
  }, [count, playback])
  const paragraphs = playback.run.paragraphs.slice(Math.max(since, count - KEPT), count)
  const latest = paragraphs.at(-1)?.at
  return (
    <ol class="narration" ref={list} aria-label="What happens">
      {paragraphs.length === 0 && <li class="aside">Press Play, or › for the next event.</li>}
      {paragraphs.map((one, i) => (
        <li
          key={`${count - paragraphs.length + i}`}
          class={`${one.kind}${i === paragraphs.length - 1 ? ' now' : ''}`}
        >
          {one.kind === 'table' ? (
            <pre>{plainTable(one.text)}</pre>
          ) : (
            <Entry
              {...one}
              playback={playback}
              seek={seek}
              isLatest={one.at === latest}
              waits={isPaused && i === paragraphs.length - 1}
            />
          )}
        </li>
      ))}
    </ol>
  )
}

interface EntryProps extends Paragraph, Pick<NarrationProps, 'seek' | 'playback'> {
  /** Whether the reader has to press Play to read on. */
  readonly waits: boolean
  /**
   * The keyboard stops only here: otherwise it is a long way past the story. One event back, an
   * earlier paragraph is the latest.
   */
  readonly isLatest: boolean
}

function Entry({ at, host, name, text, playback, seek, waits, isLatest }: EntryProps) {
  const place = host === '' ? undefined : places[name]
  const plain = inPlainWords(text, host, playback.run.transactions)
  const tabIndex = isLatest ? 0 : -1
  return (
    <>
      {/* It lies over the whole paragraph, and below the words and links that can be chosen themselves. */}
      <button
        type="button"
        class="seek"
        tabIndex={-1}
        aria-label={`Go to: ${host} ${plain}`}
        onClick={() => seek(at)}
      />
      <p>
        {host !== '' && <b>{host}</b>}
        {plain.startsWith(':') ? '' : ' '}
        <Terms text={plain} tabIndex={tabIndex} />
        {waits && <b> Press Play to go on.</b>}
      </p>
      {place && (
        <span class="links">
          <a href={place.code} tabIndex={tabIndex}>
            code
          </a>
          {place.chapter && (
            <a href={place.chapter} tabIndex={tabIndex}>
              chapter
            </a>
          )}
        </span>
      )}
    </>
  )
}
