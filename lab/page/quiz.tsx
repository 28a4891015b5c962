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

/** A skipped question has the answer null. */
type Answers = ReadonlyMap<Question, string | null>

/** Each scene needs a quiz of its own, so use the scene's address as the `key`. */
export function Quiz({ playback, clock, since, urged, onWait }: QuizProps) {
  const [questions, setQuestions] = useState<readonly Question[]>([])
  const [given, setGiven] = useState<Answers>(new Map())
  const [closed, setClosed] = useState<readonly Question[]>([])
  const asking = useRef<HTMLFieldSetElement>(null)
  const judging = useRef<HTMLDivElement>(null)
  const revealed = useRef<number | null>(null)

  // An endless run is extended as it plays. Keep the known questions, and so their answers.
  useEffect(() => {
    const all = questionsOf(playback).filter(({ asked }) => asked >= playback.beatAt(since))
    setQuestions((known) => [...known, ...all.slice(known.length)])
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
    return (
      <fieldset class={urged > 0 ? 'quiz urged' : 'quiz'} ref={asking}>
        <OpenQuestion {...{ questions, open, given, setGiven, play }} />
      </fieldset>
    )
  }

  if (!isDecided) return null
  return (
    <div class="verdicts" ref={judging}>
      {decided.map((one) => (
        <Verdict
          key={one.text}
          question={one}
          guess={given.get(one)}
          onClose={() => setClosed([...closed, one])}
        />
      ))}
    </div>
  )
}

interface OpenQuestionProps {
  readonly questions: readonly Question[]
  readonly open: Question
  readonly given: Answers
  readonly setGiven: (given: Answers) => void
  readonly play: Clock['play']
}

function OpenQuestion({ questions, open, given, setGiven, play }: OpenQuestionProps) {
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
    <>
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
    </>
  )
}

interface VerdictProps {
  readonly question: Question
  readonly guess: string | null | undefined
  readonly onClose: () => void
}

function Verdict({ question: { title, answer, because }, guess, onClose }: VerdictProps) {
  const isRight = guess === answer
  return (
    <div class={`quiz ${isRight ? 'right-answer' : 'wrong-answer'}`} role="status">
      <button type="button" class="close" aria-label="Close" onClick={onClose}>
        ×
      </button>
      <p>{title}</p>
      <p>
        <strong>
          {isRight ? `Right: ${answer}.` : `You said: ${guess}. What happened: ${answer}.`}
        </strong>{' '}
        {because}
      </p>
    </div>
  )
}
