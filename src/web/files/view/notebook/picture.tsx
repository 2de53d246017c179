import { useState, type ReactNode } from 'react'
import styles from './notebook.module.css'

/** A picture, or a mark if it has no permitted address or does not load. */
export function Picture({
  url,
  alt,
  name,
  width,
}: {
  url: string | null
  alt: string
  /** The address that the file gives. */
  name: string
  width?: number | undefined
}): ReactNode {
  const [failed, setFailed] = useState(false)
  if (url === null || failed) {
    return (
      <Omitted
        what={name === '' || name.startsWith('data:') ? 'a picture' : `the picture ${name}`}
      />
    )
  }
  return <img src={url} alt={alt} width={width} onError={() => setFailed(true)} />
}

/** Marks the place of something that the page cannot show. */
export function Omitted({ what }: { what: string }): ReactNode {
  return (
    <span role="note" className={styles['omitted']}>
      Not shown here: {what}
    </span>
  )
}
