import { IconHome } from '@tabler/icons-react'
import { Fragment, type ReactNode } from 'react'
import { IconButton } from '../shell/buttons.tsx'
import styles from './files.module.css'
import { toBreadcrumbs } from './shown-entries.ts'

/** The path of the current folder, with links to the folders above. */
export function Crumbs({
  path,
  onGo,
  onHome,
}: {
  /** Null until it is known. */
  path: string | null
  onGo: (path: string) => void
  onHome: () => void
}): ReactNode {
  const crumbs = path === null ? [] : toBreadcrumbs(path)
  return (
    <nav aria-label="Parent folders" className={styles['crumbs']}>
      <IconButton aria-label="Home folder" title="Home folder" onClick={onHome}>
        <IconHome size={18} />
      </IconButton>
      {crumbs.map(({ name, path: to }, n) => (
        <Fragment key={to}>
          {n > 1 && <span aria-hidden>/</span>}
          {n === crumbs.length - 1 ? (
            <span aria-current="true" className={styles['here']}>
              {name}
            </span>
          ) : (
            <button
              type="button"
              className={styles['crumb']}
              aria-label={n === 0 ? 'Root folder' : name}
              onClick={() => onGo(to)}
            >
              {name}
            </button>
          )}
        </Fragment>
      ))}
    </nav>
  )
}
