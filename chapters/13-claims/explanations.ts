/** The sentences of chapter 13's first story that depend on how the run went. */

export function verdict(outcome: string, exists: boolean): string {
  if (outcome === 'ok') return 'The app got its reply, so this run does not test the claim.'
  if (!exists) {
    const result = 'the board has not found the znode that it looked for'
    return `The app got ${outcome}, and ${result}. One such run does not prove the claim.`
  }

  return (
    `The app got ${outcome}, but only the reply was lost. The request had arrived and was ` +
    'committed, and another client has just found the znode. So the claim is false.'
  )
}
