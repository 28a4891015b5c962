import net from 'node:net'
import tls from 'node:tls'

/**
 * Sends a four-letter word and returns the response. Returns null if the server cannot be reached
 * or does not respond within `timeout` ms. Source: `FourLetterWordMain.send4LetterWord`.
 * @param secure TLS options; plain TCP if omitted
 */
export function askWord(
  host: string,
  port: number,
  word: string,
  timeout: number,
  secure?: tls.ConnectionOptions,
): Promise<string | null> {
  return new Promise((resolve) => {
    const socket =
      secure === undefined ? net.connect({ host, port }) : tls.connect({ ...secure, host, port })
    let answer = ''
    socket.setEncoding('utf8')

    const timer = setTimeout(() => settle(null), timeout)
    const settle = (result: string | null) => {
      clearTimeout(timer)
      socket.destroy()
      resolve(result)
    }

    socket.on(secure === undefined ? 'connect' : 'secureConnect', () => socket.end(word))
    socket.on('data', (text) => {
      answer += text
    })
    socket.on('end', () => settle(answer))
    socket.on('error', () => settle(null))
  })
}

/** Finds a value in the response to `srvr` (`Key: value`) or `mntr` (`key⇥value`). */
export function valueOf(answer: string, key: string): string | null {
  for (const line of answer.split('\n')) {
    if (line.startsWith(`${key}: `) || line.startsWith(`${key}\t`))
      return line.slice(key.length + 1).trim()
  }
  return null
}
