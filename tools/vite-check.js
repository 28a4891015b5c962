// @ts-check
/**
 * Vite needs a newer Node than the servers and the exercises do. On Node 21 to 22.11, npm leaves
 * out Vite's native part, and Vite then advises deleting the lockfile, which does not help.
 *
 * The version of Node alone does not tell whether Vite runs, because another Node may have
 * installed the packages. This file is JavaScript because `npm test` runs it without tsx.
 */

/** @returns {Promise<string | null>} why Vite cannot be loaded and what to do, or null if it can */
export async function viteProblem() {
  try {
    await import('vite')
    return null
  } catch (error) {
    return adviceFor(/** @type {Error} */ (error))
  }
}

/** Ends the process with one message if Vite cannot be loaded. */
export async function requireVite() {
  const problem = await viteProblem()
  if (problem === null) return

  console.error(`error: ${problem}`)
  process.exit(1)
}

/** @param {Error} error */
function adviceFor({ message }) {
  const need = 'the tests, the lab and the book need Vite'
  const { node } = process.versions
  const [major = 0, minor = 0] = node.split('.').map(Number)
  if (major === 21 || (major === 22 && minor < 12)) {
    return (
      `${need}, which does not support Node ${node}. ` +
      'Install Node 26 (or at least 22.12), and then type: npm ci'
    )
  }

  const [cause] = message.split(/\. |\n/)
  return `${need}, which cannot be loaded (${cause}). Type: npm ci --include=optional`
}
