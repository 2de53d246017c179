import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import styles from './card-table.module.css'

/** A cell of a table that can turn into cards; cards show the label, because they have no column headers. */
export function Cell({
  label,
  className,
  children,
}: {
  label: string
  className?: string | undefined
  children: ReactNode
}): ReactNode {
  return (
    <td role="cell" className={className}>
      <span className={styles['cellLabel']} aria-hidden>
        {label}
      </span>
      {children}
    </td>
  )
}

/** A cell for a number or a time, which does not wrap. */
export function FigureCell(props: { label: string; children: ReactNode }): ReactNode {
  return <Cell {...props} className={styles['figure']} />
}

/** A placeholder for an unknown value. */
export function Unknown(): ReactNode {
  return (
    <Text component="span" c="dimmed" aria-label="unknown">
      –
    </Text>
  )
}
