import { IconArrowDown, IconArrowUp, IconArrowsSort } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import styles from './rows.module.css'
import { firstSort, type Sort } from './sort.ts'

/** The header of a column. If the table can be sorted, a button that sorts by this column or reverses the order. */
export function ColumnHead<K extends string>({
  title,
  by,
  sort,
  onSort,
}: {
  title: string
  by: K
  sort: Sort<K> | undefined
  onSort: ((sort: Sort<K>) => void) | undefined
}): ReactNode {
  if (sort === undefined || onSort === undefined) {
    return (
      <th role="columnheader" scope="col">
        {title}
      </th>
    )
  }
  const sorting = sort.by === by
  const Sign = sorting ? (sort.descending ? IconArrowDown : IconArrowUp) : IconArrowsSort
  return (
    <th
      role="columnheader"
      scope="col"
      aria-sort={sorting ? (sort.descending ? 'descending' : 'ascending') : 'none'}
    >
      <button
        type="button"
        className={styles['sorter']}
        data-sorting={sorting}
        onClick={() => onSort(sorting ? { by, descending: !sort.descending } : firstSort(by))}
      >
        {title}
        <Sign size={14} aria-hidden />
      </button>
    </th>
  )
}
