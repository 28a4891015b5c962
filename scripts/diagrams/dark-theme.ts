/** Mermaid draws in one palette. This adds a second one for readers with a dark theme. */

/** The dark counterpart of each colour of `diagrams/mermaid.json` and of Mermaid's defaults. */
const DARK: Readonly<Record<string, string>> = {
  white: '#0d1117',
  '#ffffff': '#0d1117',
  'rgba(255, 255, 255, 0.5)': '#0d1117',
  '#f6f8fa': '#161b22',
  '#f4f4f4': '#161b22',
  '#e8f0f7': '#1c2b3a',
  '#1b2733': '#e6edf3',
  '#44586b': '#9fb1c1',
  '#0b0b0b': '#9fb1c1',
  '#000000': '#9fb1c1',
  '#fdf6e3': '#332d18',
  '#d8c48f': '#7a6b3a',
  '#3b3315': '#f0e2b6',
}

/** Turns the colours of the picture's CSS into variables, which a media query overrides. */
export function withDarkTheme(svg: string): string {
  const lights = Object.keys(DARK)
  const themed = (css: string) =>
    css.replace(/#[0-9a-f]{6}\b|\bwhite\b(?!-)|rgba\([^)]*\)/g, (colour) =>
      lights.includes(colour) ? `var(--c${lights.indexOf(colour)},${colour})` : colour,
    )
  const variables = Object.values(DARK).map((dark, i) => `--c${i}:${dark}`)
  const query = `@media (prefers-color-scheme:dark){:root{${variables.join(';')}}}`
  return svg
    .replace(/ style="[^"]*"/g, themed)
    .replace(/<style>(.*?)<\/style>/s, (_, css: string) => `<style>${themed(css)}${query}</style>`)
}
