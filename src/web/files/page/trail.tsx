import { IconHome } from '@tabler/icons-react'
import { Fragment, type ReactNode } from 'react'
import { Link } from 'wouter'
import type { NamedPath } from '../../../files/protocol.ts'
import { IconButton } from '../../shell/buttons.tsx'
import { folderAddress } from './addresses.ts'
import styles from './page.module.css'

/** Links to the home folder and to the folders from the top to the current one. */
export function Trail({ trail }: { trail: readonly NamedPath[] }): ReactNode {
  return (
    <nav aria-label="Folders" className={styles['trail']}>
      <IconButton component={Link} href="/files" aria-label="Home folder" title="Home folder">
        <IconHome size={18} />
      </IconButton>
      {trail.map(({ name, path }, n) => (
        <Fragment key={path}>
          {n > 1 && <span aria-hidden>/</span>}
          <Link
            href={folderAddress(path)}
            {...(n === trail.length - 1 && { 'aria-current': 'page' as const })}
            {...(n === 0 && { 'aria-label': 'Top folder' })}
          >
            {name}
          </Link>
        </Fragment>
      ))}
    </nav>
  )
}
