/** The notes of the machines and the script's remarks, up to the current position. */
import { useEffect, useRef } from 'preact/hooks'
import type { Paragraph } from '../world/narration.ts'
import { openCode } from './code-request.ts'
import { linksOf } from './decisions.tsx'
import { inPlainWords, plainTable } from './labels.ts'
import type { Playback } from './playback.ts'
import { Terms } from './terms.tsx'

/** The most paragraphs that are displayed. */
const KEPT = 60

export interface NarrationProps {
  readonly playback: Playback
  /** The range of the paragraphs to display. */
  readonly since: number
  readonly count: number
  readonly seek: (at: number) => void
}

export function Narration({ playback, since, count, seek }: NarrationProps) {
  const list = useRef<HTMLOListElement>(null)
  useEffect(() => {
    const { current } = list
    if (current === null) return
    // Scroll to the start of the latest paragraph, again whenever the list changes its size.
    const reveal = () => {
      current.scrollTop = (current.lastElementChild as HTMLElement | null)?.offsetTop ?? 0
    }
    const observer = new ResizeObserver(reveal)
    observer.observe(current)
    return () => observer.disconnect()
  }, [count, playback])

  const paragraphs = playback.run.paragraphs.slice(Math.max(since, count - KEPT), count)
  const latest = paragraphs.at(-1)?.at
  const contentOf = (one: Paragraph) => {
    if (one.kind === 'table') return <pre>{plainTable(one.text)}</pre>
    if (one.kind === 'log') {
      return (
        <pre>
          <b>{one.host}</b> {one.text}
        </pre>
      )
    }
    return <Entry {...one} playback={playback} seek={seek} isLatest={one.at === latest} />
  }

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll the list
    <ol class="narration" ref={list} aria-label="What happens" tabIndex={0}>
      {paragraphs.length === 0 && playback.run.steps.length === 0 && (
        <li class="aside">Press Play, or › for the next event.</li>
      )}
      {paragraphs.map((one, i) => (
        <li
          key={`${count - paragraphs.length + i}`}
          class={`${one.kind}${i === paragraphs.length - 1 ? ' now' : ''}`}
        >
          {contentOf(one)}
        </li>
      ))}
    </ol>
  )
}

interface EntryProps extends Paragraph, Pick<NarrationProps, 'seek' | 'playback'> {
  /** Only the latest paragraph is in the tab order, which keeps that order short. */
  readonly isLatest: boolean
}

function Entry({ at, host, name, text, playback, seek, isLatest }: EntryProps) {
  const links = linksOf({ name, text })
  const plain = inPlainWords(text, host, playback.storyAt(at).transactions, name)
  const tabIndex = isLatest ? 0 : -1
  return (
    <>
      {/* Covers the paragraph, but lies below its terms and links. */}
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
      </p>
      {links && (
        <span class="links">
          <a href={links.code} tabIndex={tabIndex} onClick={openCode}>
            code
          </a>
          {links.chapter && (
            <a href={links.chapter} tabIndex={tabIndex}>
              chapter
            </a>
          )}
        </span>
      )}
    </>
  )
}
