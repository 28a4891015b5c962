/** The lines of a source file. A name links to its definition, and shows its type and comment. */
import { withBase } from 'vitepress'
import {
  computed,
  defineComponent,
  h,
  onMounted,
  ref,
  shallowRef,
  type VNodeChild,
  watch,
} from 'vue'
import {
  type Definition,
  type Name,
  type Place,
  urlOfPlace,
} from '../../../scripts/site/code-index.ts'
import type { SourceFile } from './source-files.ts'

type Tokens = readonly { readonly content: string; readonly htmlStyle?: unknown }[]

const hrefOf = (place: Place) => withBase(`/${urlOfPlace(place)}`)

/** The name that has the pointer or the focus. */
const pointed = shallowRef<{ definition: Definition; box: DOMRect } | null>(null)

/** Shows one file for its whole life; only the marked lines change. */
export const SourceCode = defineComponent(
  (props: { file: SourceFile; place: Place }) => {
    const { file } = props
    const { path } = props.place
    const text = file.text.trimEnd()
    const tokens = shallowRef<readonly Tokens[]>(
      text.split(/\r?\n/).map((content) => [{ content }]),
    )
    const lines = computed(() => tokens.value.map((line, i) => linked(line, i + 1, file)))

    const element = ref<HTMLElement>()
    const reveal = () => {
      const list = element.value!
      const top = list.querySelector<HTMLElement>('.marked')?.offsetTop ?? 0
      list.scrollTop = history.state?.codePosition ?? top - list.clientHeight / 4
      hideTooltip()
    }
    // A mark that only disappears must not move the text.
    watch(
      () => props.place,
      ({ first }) => first > 0 && reveal(),
      { flush: 'post' },
    )
    onMounted(async () => {
      reveal()
      if (/\.[mc]?[jt]sx?$/.test(path))
        tokens.value = (await import('./highlight.ts')).highlight(text)
    })

    const lineOf = (content: VNodeChild[], i: number) => {
      const number = i + 1
      const marked = number >= props.place.first && number <= props.place.last
      const href = hrefOf({ path, first: number, last: number })
      const implementations = file.implementations[number]?.map((place) => [
        ' ',
        h('a', { href: hrefOf(place) }, `${place.path.replace('src/', '')}:${place.first}`),
      ])
      return h('div', { class: ['line', { marked }], tabindex: marked ? -1 : undefined }, [
        h('a', { class: 'number', href, tabindex: -1 }, number),
        h('code', content),
        implementations &&
          h('p', { class: 'implementations' }, ['Implemented in', implementations]),
      ])
    }

    return () =>
      h('div', { ref: element, class: 'source-code', tabindex: 0, onWheelPassive: hideTooltip }, [
        lines.value.map(lineOf),
        h(Tooltip),
      ])
  },
  { props: ['file', 'place'] },
)

/** The line at which a reader probably looks: the first marked one in view, or one near the top. */
export function lineInView(): number {
  const list = document.querySelector('.source-code')!
  const lines = [...list.querySelectorAll<HTMLElement>('.line')]
  const inView = lines.filter(
    ({ offsetTop }) =>
      offsetTop >= list.scrollTop && offsetTop < list.scrollTop + list.clientHeight,
  )
  const line = inView.find((one) => one.matches('.marked')) ?? inView[4] ?? lines[0]!
  return lines.indexOf(line) + 1
}

/** A line's content. The highlighter's tokens and the compiler's names have different borders. */
function linked(tokens: Tokens, line: number, { names, definitions }: SourceFile): VNodeChild[] {
  const spans = (from: number, to: number) => {
    let end = 0
    return tokens.flatMap(({ content, htmlStyle }) => {
      const start = end
      end += content.length
      const part = content.slice(Math.max(0, from - start), Math.max(0, to - start))
      return part === '' ? [] : h('span', { style: htmlStyle }, part)
    })
  }
  let done = 0
  const upToName = ([, column, length, index]: Name) => {
    const before = spans(done, column)
    done = column + length
    return [before, h('a', linkTo(definitions[index]!), spans(column, done))]
  }
  return [...names.filter(([at]) => at === line).flatMap(upToName), spans(done, Infinity)]
}

function linkTo(definition: Definition) {
  const showTooltip = ({ currentTarget }: Event) => {
    pointed.value = { definition, box: (currentTarget as Element).getBoundingClientRect() }
  }
  return {
    href: hrefOf(definition),
    // Without the local variables, Tab reaches the next call in a few steps.
    tabindex: definition.isLocal ? -1 : undefined,
    'aria-describedby': 'code-tooltip',
    // Not `mouseenter`, which also fires when a jump puts a name below a resting pointer.
    onMousemove: showTooltip,
    onFocus: showTooltip,
    onMouseleave: hideTooltip,
    onBlur: hideTooltip,
  }
}

function hideTooltip(): void {
  pointed.value = null
}

function Tooltip() {
  if (pointed.value === null) return h('div', { id: 'code-tooltip', hidden: true })
  const { definition, box } = pointed.value
  const isLow = box.top > innerHeight * 0.6
  const style = isLow ? { bottom: `${innerHeight - box.top}px` } : { top: `${box.bottom}px` }
  const comment = definition.comment.split('`').map((part, i) => (i % 2 ? h('code', part) : part))
  return h('div', { id: 'code-tooltip', role: 'tooltip', style }, [
    h('code', definition.type),
    h('p', comment),
    h('small', definition.path),
  ])
}
