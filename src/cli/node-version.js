// @ts-check
/** Ends the process if Node is too old. Some Linux distributions still ship Node 18. */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)

if (major < 20 || (major === 20 && minor < 19)) {
  console.error(
    `error: you need Node 20.19, or 22.12 or later, but this is Node ${process.versions.node}`,
  )
  process.exit(1)
}
