import { Title, VisuallyHidden } from '@mantine/core'
import { useDocumentTitle } from '@mantine/hooks'
import { type ComponentProps, type ReactNode, useCallback, useEffect, useRef } from 'react'
import { useSite } from '../site/use-site.ts'

/** Sets the title of the document and moves the focus to the page's heading when the page opens. */
export function usePageHeading(title: string): React.RefObject<HTMLHeadingElement | null> {
  const heading = useRef<HTMLHeadingElement>(null)
  useDocumentTitle(`${title} · ${useSite().name}`)
  useEffect(() => heading.current?.focus({ preventScroll: true }), [])
  return heading
}

/** Gives the heading the focus if the focused row was removed: when `rows` changes, and when the returned function is called. */
export function useFocusRescue(
  heading: ReturnType<typeof usePageHeading>,
  rows?: number,
): () => void {
  const rescue = useCallback(() => {
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true })
  }, [heading])
  useEffect(rescue, [rows, rescue])
  return rescue
}

/** The heading of a page, which takes the `ref` of `usePageHeading`. */
export function PageTitle(props: ComponentProps<typeof Title>): ReactNode {
  return <Title order={1} size="h2" tabIndex={-1} {...props} />
}

/** Text for screen readers, announced each time it changes. */
export function Announcement({ text }: { text: string }): ReactNode {
  return (
    <VisuallyHidden role="status" aria-live="polite">
      {text}
    </VisuallyHidden>
  )
}
