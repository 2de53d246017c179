import { Paper, Stack, Text, Title } from '@mantine/core'
import type { ReactNode } from 'react'
import { CommandLine } from '../../shell/command-line.tsx'

/** Explains jobs to a user who has none. */
export function EmptyJobs(): ReactNode {
  return (
    <Paper withBorder radius="lg" p="xl">
      <Stack gap="sm" align="flex-start" maw={620}>
        <Title order={2} size="h3">
          Run your first job
        </Title>
        <Text>
          A job is a script or notebook that runs on the server until it is done, such as an
          analysis that takes all night, a report or a model. It works with your files, under your
          own account. You can close your sessions and your browser.
        </Text>
        <Text>
          Here you see its state, output and usage, and you can stop it or run it again. A schedule
          runs it automatically.
        </Text>
        <Text>Click New job above, or type this in a terminal of any session:</Text>
        <CommandLine command="atelier job submit script.R" />
      </Stack>
    </Paper>
  )
}
