/** Paths of znodes: in the tree, in the page's address, and on the screen. */

export function childOf(parent: string, name: string): string {
  return `${parent === '/' ? '' : parent}/${name}`
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')))
}

/** The path and all its ancestors. */
export function lineageOf(path: string): string[] {
  return path === '/' ? ['/'] : [...lineageOf(parentOf(path)), path]
}

export function hashOf(path: string): string {
  return `#${path.split('/').map(encodeURIComponent).join('/')}`
}

export function pathInAddress(): string {
  const encoded = location.hash.slice(1).replace(/(.)\/$/, '$1')
  if (!encoded.startsWith('/')) return '/'
  try {
    return decodeURIComponent(encoded)
  } catch {
    // A user has typed a name with a percent sign.
    return encoded
  }
}

/** Shows invisible characters, and those that reverse the text direction, as code points. */
export function visible(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) => {
    const hex = (character.codePointAt(0) ?? 0).toString(16).toUpperCase()
    return `⟨U+${hex.padStart(4, '0')}⟩`
  })
}

export function count(number: number, one: string, many = `${one}s`): string {
  return `${number.toLocaleString('en')} ${number === 1 ? one : many}`
}
