import { VisuallyHidden } from '@mantine/core'
import type { ComponentProps, ReactElement, ReactNode } from 'react'
import styles from './card-table.module.css'

/** A table whose rows become cards on a narrow screen. Its roles are explicit, because browsers drop them for cards. */
export function CardTable({
  label,
  columns,
  hasActions = false,
  body,
  className = '',
  children,
  ...table
}: ComponentProps<'table'> & {
  label: string
  /** Titles, or header cells with keys. */
  columns: readonly (string | ReactElement | false)[]
  /** Adds a last column whose title only screen readers get. */
  hasActions?: boolean
  body?: ComponentProps<'tbody'> | undefined
}): ReactNode {
  return (
    <table role="table" className={`${styles['table']} ${className}`} aria-label={label} {...table}>
      <thead role="rowgroup" className={styles['head']}>
        <tr role="row">
          {columns.map((column) =>
            typeof column === 'string' ? <Head key={column}>{column}</Head> : column,
          )}
          {hasActions && (
            <Head>
              <VisuallyHidden>Actions</VisuallyHidden>
            </Head>
          )}
        </tr>
      </thead>
      <tbody role="rowgroup" {...body}>
        {children}
      </tbody>
    </table>
  )
}

export function Head(props: ComponentProps<'th'>): ReactNode {
  return <th role="columnheader" scope="col" {...props} />
}
