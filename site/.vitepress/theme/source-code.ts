/** A source file with line numbers. `#L12` or `#L12-L20` in the address marks lines. */
import { withBase } from 'vitepress'
import { defineComponent, h, nextTick, onMounted, onUnmounted, ref, shallowRef } from 'vue'

type Line = readonly { readonly content: string; readonly htmlStyle?: unknown }[]

export const SourceCode = defineComponent({
  props: {
    path: { type: String, required: true },
    /** The first line to show. The lines before it stand above as prose. */
    from: { type: Number, required: true },
  },
  setup(props) {
    const lines = shallowRef<readonly Line[]>([])
    const marked = ref({ first: 0, last: 0 })
    const failure = ref('')
    const mark = async () => {
      const [, first = 0, last = first] = /^#L(\d+)(?:-L?(\d+))?$/.exec(location.hash) ?? []
      marked.value = { first: Number(first), last: Number(last) }
      await nextTick()
      document.getElementById(`L${first}`)?.scrollIntoView({ block: 'center' })
    }
    onMounted(async () => {
      addEventListener('hashchange', mark)
      const response = await fetch(withBase(`/code/${props.path}.txt`)).catch(() => null)
      if (!response?.ok) {
        failure.value = `${props.path} could not be loaded. Reload the page to try again.`
        return
      }
      const text = (await response.text()).trimEnd()
      lines.value = text.split(/\r?\n/).map((content) => [{ content }])
      await mark()
      if (/\.[mc]?[jt]sx?$/.test(props.path))
        lines.value = (await import('./highlight.ts')).highlight(text)
    })
    onUnmounted(() => removeEventListener('hashchange', mark))
    const lineOf = (tokens: Line, i: number) => {
      const number = i + 1
      if (number < props.from) return null
      const isMarked = number >= marked.value.first && number <= marked.value.last
      return h('span', { id: `L${number}`, class: ['line', { marked: isMarked }] }, [
        h('a', { href: `#L${number}`, tabindex: -1 }, number),
        h(
          'code',
          tokens.map(({ content, htmlStyle }) => h('span', { style: htmlStyle }, content)),
        ),
      ])
    }
    return () =>
      failure.value
        ? h('p', failure.value)
        : h('pre', { class: 'source-code' }, lines.value.map(lineOf))
  },
})
