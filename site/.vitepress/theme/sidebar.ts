/** A sidebar that is longer than the window scrolls to the entry of the open page. */
import { onContentUpdated } from 'vitepress'

export function useOpenPageInSidebar(): void {
  // The sidebar marks its entry only after the page has been rendered.
  onContentUpdated(() => requestAnimationFrame(revealEntry))
}

function revealEntry(): void {
  const sidebar = document.querySelector('.VPSidebar')
  const entry = sidebar?.querySelector('.is-active')?.getBoundingClientRect()
  if (!sidebar || !entry) return

  // `scrollIntoView` would also move the place at which the Tab key starts.
  const menuHeight = document.querySelector('.VPNav')?.clientHeight ?? 0
  const isHidden = entry.top < menuHeight || entry.bottom > innerHeight
  if (isHidden) sidebar.scrollTop += entry.top - innerHeight / 2
}
