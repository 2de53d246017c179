import { Skeleton, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import styles from './output.module.css'

/** A message in the place of missing output. */
export function NoOutput({ children }: { children: ReactNode }): ReactNode {
  return (
    <div className={styles['nothing']}>
      <Text c="dimmed">{children}</Text>
    </div>
  )
}

export function ReadingOutput(): ReactNode {
  return <Skeleton height={260} radius="md" aria-label="Loading the output" role="img" />
}
