import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import styles from './view.module.css'

/** Warnings about what the page assumes or leaves out. */
export function Notes({ notes }: { notes: readonly string[] }): ReactNode {
  return notes.map((note) => (
    <p key={note} role="note" className={styles['note']}>
      <IconAlertTriangle size={16} aria-hidden />
      {note}
    </p>
  ))
}
