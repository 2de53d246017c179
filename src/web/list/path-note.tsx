import { Text } from '@mantine/core'
import type { ReactNode } from 'react'

/** A line in a row that names a program or environment with its path. A long path breaks anywhere. */
export function PathNote({ title, path }: { title: string; path: string }): ReactNode {
  return (
    <Text size="xs" c="dimmed" lineClamp={2} title={path} style={{ overflowWrap: 'anywhere' }}>
      {title} · {path}
    </Text>
  )
}
