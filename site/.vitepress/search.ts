/**
 * The options of the search. VitePress sends these functions to the browser as text, so they cannot
 * refer to anything outside themselves.
 */
import type { DefaultTheme } from 'vitepress'

const options: DefaultTheme.LocalSearchOptions = {
  _render(source, environment, markdown) {
    const html = markdown.render(source, environment)
    if (environment.frontmatter?.['search'] === false) return ''
    if (!environment.relativePath.startsWith('api/')) return html
    // In the reference, a hit should be a declaration, not one of its many "Returns" sections.
    const parts =
      /<h([4-6])\b[^>]*>(?:Returns|Parameters|Type Param|Inherited|Overrides).*?<\/h\1>/g
    if (environment.relativePath.startsWith('api/zookeeper')) return html.replace(parts, '')
    // The internal modules are found by their names; their theory is on the source pages.
    return html.match(/<h[13]\b.*?<\/h[13]>/g)?.join('\n<p>internal</p>\n') ?? ''
  },
  miniSearch: {
    options: {
      // `zk-server` is indexed whole and in parts. `-9` keeps its dash.
      tokenize: (text) =>
        (text.match(/[\p{L}\p{N}_-]+/gu) ?? []).flatMap((word) =>
          word.includes('-') ? [word, ...word.split('-').filter(Boolean)] : word,
        ),
    },
    searchOptions: {
      tokenize: (text) => text.match(/[\p{L}\p{N}_-]+/gu) ?? [],
      combineWith: 'AND',
      fuzzy: (term) => (term.length > 5 ? 1 : false),
      boostDocument: (id) => (/\/api\/(?!zookeeper)/.test(id) ? 0.3 : 1),
    },
  },
}

export const search = { provider: 'local', options } as const
