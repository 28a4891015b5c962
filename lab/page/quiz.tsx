/** Stops playback for a question whenever a leader fails, and shows the verdict later. */
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Clock } from './clock.ts'
import type { Playback } from './playback.ts'
import { type Question, questionsOf } from './quiz-questions.ts'
import { reveal } from './reveal.ts'

export interface QuizProps {
  readonly playback: Playback
  readonly clock: Clock
  /** Earlier failures are not asked about, in ms. A directed scene has its own questions. */
  readonly since: number
  /** How often the reader pressed Play although a question was open. */
  readonly urged: number
  /** Called when a question opens or closes. */
  readonly onWait: (waits: boolean) => void
}

export function Quiz({ playback, clock, since, urged, onWait }: QuizProps) {
  const [questions, setQuestions] = useState<readonly Question[]>([])
  // A skipped question has the answer null.
  const [given, setGiven] = useState<ReadonlyMap<Question, string | null>>(new Map())
  const [closed, setClosed] = useState<readonly Question[]>([])
  const asking = useRef<HTMLFieldSetElement>(null)
  const judging = useRef<HTMLDivElement>(null)
  const revealed = useRef<number | null>(null)
  useEffect(() => {
    setQuestions(questionsOf(playback).filter(({ asked }) => asked >= playback.beatAt(since)))
    setGiven(new Map())
    setClosed([])
    revealed.current = null
  }, [playback])
  const { beat, isPlaying, play } = clock
  const open = questions.find((one) => !given.has(one) && beat >= one.asked && beat < one.elected)
  const isOpen = open !== undefined
  // A verdict stays until the reader closes it, or the next question is asked.
  const latest = Math.max(
    ...questions.filter(({ asked }) => asked <= beat).map(({ asked }) => asked),
  )
  const decided = isOpen
    ? []
    : questions.filter(
        (one) =>
          typeof given.get(one) === 'string' &&
          beat >= one.decided &&
          one.asked === latest &&
          !closed.includes(one),
      )
  const isDecided = decided.length > 0
  // Stop before the answer is visible.
  useEffect(() => {
    if (!isOpen || !isPlaying) return
    play(false)
    reveal(asking.current)
  }, [isOpen, isPlaying])
  useEffect(() => {
    onWait(isOpen)
    return () => onWait(false)
  }, [isOpen])
  useEffect(() => {
    if (urged > 0) reveal(asking.current)
  }, [urged])
  // Only once: the reader may go back and forth.
  useEffect(() => {
    if (!isDecided || revealed.current === latest) return
    revealed.current = latest
    reveal(judging.current)
  }, [isDecided, latest])
  if (open !== undefined) {
    const group = questions.filter(({ asked }) => asked === open.asked)
    const left = group.filter((one) => !given.has(one))
    const number = group.indexOf(open) + 1
    const before = given.get(group[number - 2] as Question)
    const answer = (choice: string) => {
      setGiven(new Map([...given, [open, choice]]))
      if (left.length === 1) play(true)
    }
    const skip = () => {
      setGiven(new Map([...given, ...left.map((one) => [one, null] as const)]))
      play(true)
    }
    return (
      <fieldset class={urged > 0 ? 'quiz urged' : 'quiz'} ref={asking}>
        <legend>
          {group.length > 1
            ? `Question ${number} of ${group.length}: what do you think?`
            : 'What do you think?'}
        </legend>
        {before && (
          <p class="hint">
            Your answer to question {number - 1}: {before}.
          </p>
        )}
        <p>{open.text}</p>
        <p class="buttons">
          {open.choices.map((choice) => (
            <button type="button" key={choice} onClick={() => answer(choice)}>
              {choice}
            </button>
          ))}
          <button type="button" class="quiet" onClick={skip}>
            {left.length > 1 ? 'Skip all' : 'Skip'}
          </button>
        </p>
        <p class="hint">
          {left.length > 1
            ? 'The servers go on after the last question.'
            : 'Choose an answer, and the servers go on.'}
        </p>
      </fieldset>
    )
  }
  if (!isDecided) return null
  return (
    <div class="verdicts" ref={judging}>
      {decided.map((one) => {
        const isRight = given.get(one) === one.answer
        return (
          <div
            key={one.text}
            class={`quiz ${isRight ? 'right-answer' : 'wrong-answer'}`}
            role="status"
          >
            <button
              type="button"
              class="close"
              aria-label="Close"
              onClick={() => setClosed([...closed, one])}
            >
              ×
            </button>
            <p>{one.title}</p>
            <p>
              <strong>
                {isRight
                  ? `Right: ${one.answer}.`
                  : `You said: ${given.get(one)}. What happened: ${one.answer}.`}
              </strong>{' '}
              {one.because}
            </p>
          </div>
        )
      })}
    </div>
  )
}
