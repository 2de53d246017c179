import type { ReactNode } from 'react'
import styles from './shortcut-list.module.css'

const SHORTCUTS = [
  { key: 'n', what: 'New session, job, schedule or folder, on the page that lists them' },
  { key: '/', what: 'Search your jobs, the output of a job, a folder, or a long list of sessions' },
  { key: '?', what: 'Show this list' },
] as const

export function ShortcutList(): ReactNode {
  return (
    <dl className={styles['list']}>
      {SHORTCUTS.map(({ key, what }) => (
        <div key={key} className={styles['line']}>
          <dt>
            <kbd className={styles['key']}>{key}</kbd>
          </dt>
          <dd>{what}</dd>
        </div>
      ))}
    </dl>
  )
}
