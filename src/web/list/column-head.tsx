import { VisuallyHidden } from '@mantine/core'
import { IconArrowDown, IconArrowUp, IconArrowsSort } from '@tabler/icons-react'
import type { ReactElement } from 'react'
import styles from './rows.module.css'
import { firstSort, type Sort } from './sort.ts'
import { Head } from '../shell/card-table.tsx'

export const SELECT_HEAD = (
  <Head key="select" className={styles['select']}>
    <VisuallyHidden>Selected</VisuallyHidden>
  </Head>
)

/** Returns the headers of columns. If the table can be sorted, each is a button that sorts by it or reverses the order. */
export function columnHeads<K extends string>(
  columns: readonly { title: string; by: K }[],
  sort: Sort<K> | undefined,
  onSort: ((sort: Sort<K>) => void) | undefined,
): readonly (string | ReactElement)[] {
  return columns.map(({ title, by }) => {
    if (sort === undefined || onSort === undefined) return title
    const sorting = sort.by === by
    const Sign = sorting ? (sort.descending ? IconArrowDown : IconArrowUp) : IconArrowsSort
    return (
      <Head key={by} aria-sort={sorting ? (sort.descending ? 'descending' : 'ascending') : 'none'}>
        <button
          type="button"
          className={styles['sorter']}
          data-sorting={sorting}
          onClick={() => onSort(sorting ? { by, descending: !sort.descending } : firstSort(by))}
        >
          {title}
          <Sign size={14} aria-hidden />
        </button>
      </Head>
    )
  })
}
