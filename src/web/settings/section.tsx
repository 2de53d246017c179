import { Paper, Stack } from '@mantine/core'
import { useId, type ReactNode } from 'react'
import { SectionTitle } from '../shell/texts.ts'

export function Section({ title, children }: { title: string; children: ReactNode }): ReactNode {
  const id = useId()
  return (
    <Paper component="section" withBorder radius="lg" p="lg" aria-labelledby={id}>
      <Stack gap="md">
        <SectionTitle id={id}>{title}</SectionTitle>
        {children}
      </Stack>
    </Paper>
  )
}
