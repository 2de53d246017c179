import type { ReactNode } from 'react'
import { ValueSelect } from '../shell/value-select.tsx'
import styles from './list-tools.module.css'
import { readSort, sortWord, type Sort } from './sort.ts'

/** Chooses the order of a table on a narrow screen, where it has no column headers. */
export function SortSelect<K extends string>({
  label,
  columns,
  sort,
  onSort,
}: {
  /** The visible label, if the fields beside it have one. */
  label?: string
  columns: readonly { readonly by: K; readonly title: string }[]
  sort: Sort<K>
  onSort: (sort: Sort<K>) => void
}): ReactNode {
  const keys = columns.map(({ by }) => by)
  return (
    <ValueSelect
      className={styles['sort']}
      label={label}
      aria-label="Order"
      data={columns.flatMap(({ by, title }) =>
        [false, true].map((descending) => ({
          value: sortWord({ by, descending }),
          label: `${descending ? '↓' : '↑'} ${title}`,
        })),
      )}
      value={sortWord(sort)}
      onChange={(value) => onSort(readSort(value, keys) ?? sort)}
    />
  )
}
