/** Follows an anchor that has moved to another page. `site/reference.js` lists these anchors. */
import { useData, useRoute, useRouter } from 'vitepress'
import { onMounted, watch } from 'vue'

export function useMovedAnchors(): void {
  const { frontmatter, hash } = useData()
  const route = useRoute()
  const router = useRouter()
  const follow = () => {
    const anchor = location.hash.slice(1)
    const moved: Record<string, string> = frontmatter.value['moved'] ?? {}
    if (!Object.hasOwn(moved, anchor) || document.getElementById(anchor) !== null) return
    const { href } = new URL(moved[anchor] ?? '', location.href)
    // Replacing the address keeps Back from returning to the page that forwards.
    history.replaceState(history.state, '', href)
    void router.go(href)
  }
  onMounted(() => watch([() => route.path, hash], follow, { immediate: true, flush: 'post' }))
}
