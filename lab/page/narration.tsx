/** What the machines and the director say, up to the moment that is shown. */
import { places } from 'virtual:places'
import { useEffect, useRef } from 'preact/hooks'
import type { Told } from '../world/story.ts'
import { inPlainWords, plainTable } from './labels.ts'
import type { Playback } from './playback.ts'
import { Words } from './words.tsx'

/** How many paragraphs stay. */
const KEPT = 60

export interface NarrationProps {
  readonly show: Playback
  /** From which paragraph on a reader reads, and how many there have been. */
  readonly since: number
  readonly count: number
  /** Whether the show has stopped for the reader, and goes on at a press of Play. */
  readonly isPaused: boolean
  readonly seek: (at: number) => void
}

export function Narration({ show, since, count, isPaused, seek }: NarrationProps) {
  const list = useRef<HTMLOListElement>(null)
  useEffect(() => {
    const { current } = list
    if (current === null) return
    // Down to the latest paragraph, but not past its first line. What appears above or below the list may leave it less room.
    const reveal = () => {
      current.scrollTop = (current.lastElementChild as HTMLElement | null)?.offsetTop ?? 0
    }
    const observer = new ResizeObserver(reveal)
    observer.observe(current)
    return () => observer.disconnect()
  }, [count, show])
  const told = show.reel.told.slice(Math.max(since, count - KEPT), count)
  const latest = told.at(-1)?.at
  return (
    <ol class="narration" ref={list} aria-label="What happens">
      {told.length === 0 && <li class="aside">Press Play, or › for the next event.</li>}
      {told.map((one, i) => (
        <li
          key={`${count - told.length + i}`}
          class={`${one.kind}${i === told.length - 1 ? ' now' : ''}`}
        >
          {one.kind === 'table' ? (
            <pre>{plainTable(one.text)}</pre>
          ) : (
            <Paragraph
              {...one}
              show={show}
              seek={seek}
              isLatest={one.at === latest}
              waits={isPaused && i === told.length - 1}
            />
          )}
        </li>
      ))}
    </ol>
  )
}

interface ParagraphProps extends Told, Pick<NarrationProps, 'seek' | 'show'> {
  /** Whether the reader has to press Play to read on. */
  readonly waits: boolean
  /** The keyboard stops only here: otherwise it is a long way past the story. One event back, an earlier paragraph is the latest. */
  readonly isLatest: boolean
}

function Paragraph({ at, host, name, text, show, seek, waits, isLatest }: ParagraphProps) {
  const place = host === '' ? undefined : places[name]
  const plain = inPlainWords(text, host, show.reel.transactions)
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
        <Words text={plain} tabIndex={tabIndex} />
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
