import { Button } from '@mantine/core'
import { useEffect, useMemo, useRef, useState, type ReactNode } from 'react'
import { isIncomplete } from './is-incomplete.ts'
import { Notes } from './notes.tsx'
import styles from './view.module.css'

const INCOMPLETE =
  'Pictures and scripts from other files or hosts are not shown here. The author can put them into the page, in Quarto with “embed-resources: true”.'

/** Shows an HTML file with its own scripts and styles, in the frames that api/sandbox.ts describes. */
export function HtmlView({ text, name }: { text: string; name: string }): ReactNode {
  const frame = useRef<HTMLIFrameElement>(null)
  const [hasLeft, setHasLeft] = useState(false)
  const notes = useMemo(() => (isIncomplete(text) ? [INCOMPLETE] : []), [text])
  useEffect(() => {
    const onMessage = ({ source }: MessageEvent): void => {
      if (source === frame.current?.contentWindow) setHasLeft(true)
    }
    window.addEventListener('message', onMessage)
    return () => window.removeEventListener('message', onMessage)
  }, [])
  if (hasLeft) {
    return (
      <>
        <Notes notes={['Links to other pages do not open here. Download the file to use them.']} />
        <Button variant="default" onClick={() => setHasLeft(false)}>
          Show the page again
        </Button>
      </>
    )
  }
  return (
    <>
      <Notes notes={notes} />
      <iframe
        key={text}
        ref={frame}
        src="/sandbox"
        sandbox="allow-scripts"
        title={name}
        className={styles['page']}
        onLoad={({ currentTarget }) =>
          // The frame has no origin that could be named.
          currentTarget.contentWindow?.postMessage(text, '*')
        }
      />
    </>
  )
}
