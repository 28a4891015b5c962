import { describe, expect, it } from 'vitest'
import type { HandInGrades } from '../../exercises/support/grade.ts'
import { formatCsv } from '../../exercises/support/grade-formats.ts'
import { gradeOf, missingGrade } from '../../exercises/support/points.ts'

const PASSED = { name: 'one', status: 'passed' } as const
const FAILED = { name: 'two', status: 'failed' } as const

const titled = (id: string) => ({ id, title: '' })

const ADA: HandInGrades = {
  folder: 'ada',
  passed: 0,
  exercises: [gradeOf(titled('01a'), [PASSED, FAILED], []), missingGrade(titled('01b'), 3)],
  stages: [missingGrade(titled('build-1'), 1), missingGrade(titled('build-2'), 0)],
  notes: [],
  stageNotes: [],
}

function linesOf(...folders: HandInGrades[]): string[] {
  return formatCsv({ course: '', firstSeed: 1, folders }).split('\r\n')
}

describe('the spreadsheet', () => {
  it('has the maximum of each exercise, and an empty cell for missing work', () => {
    expect(linesOf(ADA)).toEqual([
      '\uFEFF"hand-in","01a (of 2)","01b (of 3)","total (of 5)","remarks"',
      '"ada",1,,1,""',
      '',
    ])
  })

  it('has the stages that count, if any student has a program', () => {
    const stages = [gradeOf(titled('build-1'), [PASSED], []), ADA.stages[1]!]
    const [head, ada, ben] = linesOf(ADA, { ...ADA, folder: 'ben', stages, notes: ['a', 'b'] })

    expect(head).toContain('"01b (of 3)","build-1 (of 1)","total (of 6)"')
    expect(ada).toBe('"ada",1,,,1,"0 points for the stages: the hand-in has no build/main.ts"')
    expect(ben).toBe('"ben",1,,1,2,"a | b"')
  })

  it('says which table has no points, beside the points and the remarks of the other', () => {
    const exercises = [missingGrade(titled('01a'), 2), missingGrade(titled('01b'), 3)]
    const stages = [gradeOf(titled('build-1'), [PASSED], []), ADA.stages[1]!]
    const ben = { ...ADA, folder: 'ben', exercises, stages, stageNotes: ['taken'] }

    expect(linesOf(ADA, ben)[2]).toBe(
      '"ben",,,1,1,"0 points for the exercises: the hand-in has no solution of an exercise | taken"',
    )
  })

  it.each([
    ['=1+1', `"'=1+1"`],
    ['\t@SUM(A1)', `"' @SUM(A1)"`],
    ['ada;-1', `"ada;'-1"`],
    ['007', `"'007"`],
    ['Müller, "Zoë"\n', `"Müller, ""Zoë"" "`],
  ])('keeps the name %j as text', (folder, cell) => {
    expect(linesOf({ ...ADA, folder })[1]).toBe(`${cell},1,,1,""`)
  })
})
