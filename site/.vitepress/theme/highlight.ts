/** Shiki in the browser, with the same themes as the excerpts in the chapters. */
import { createHighlighterCoreSync } from 'shiki/core'
import { createJavaScriptRegexEngine } from 'shiki/engine/javascript'
import typescript from 'shiki/langs/typescript.mjs'
import dark from 'shiki/themes/github-dark-default.mjs'
import light from 'shiki/themes/github-light-high-contrast.mjs'

const highlighter = createHighlighterCoreSync({
  langs: [typescript],
  themes: [light, dark],
  engine: createJavaScriptRegexEngine(),
})

export function highlight(text: string) {
  const themes = { light: 'github-light-high-contrast', dark: 'github-dark-default' }
  return highlighter.codeToTokens(text, { lang: 'typescript', themes, defaultColor: false }).tokens
}
