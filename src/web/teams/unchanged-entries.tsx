import { Button, Code, Group, Stack, Text } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import type { TeamJson } from '../../api/teams/team-json.ts'
import { DialogButtons, SmallButton } from '../shell/buttons.tsx'

/** The entries of a team folder that keep other permissions. With `onCopy`, it offers copies where they would help. */
export function UnchangedEntries(props: {
  unchanged: TeamJson['unchanged']
  onCopy: (() => void) | undefined
}): ReactNode {
  const { unchanged = [], onCopy } = props
  const [isAsking, setAsking] = useState(false)
  const offersCopies = onCopy !== undefined && unchanged.some(({ needsCopy }) => needsCopy)
  return (
    <>
      {unchanged.map(({ reason, meaning, count, paths }) => (
        <details key={reason}>
          <Text component="summary" size="sm">
            {meaning} ({count})
          </Text>
          <Code block style={{ whiteSpace: 'pre-wrap' }}>
            {paths.join('\n')}
            {count > paths.length && `\nand ${count - paths.length} more`}
          </Code>
        </details>
      ))}
      {offersCopies && (
        <Group>
          <SmallButton aria-expanded={isAsking} onClick={() => setAsking(!isAsking)}>
            Replace with copies…
          </SmallButton>
        </Group>
      )}
      {offersCopies && isAsking && (
        <Stack gap="xs">
          <Text size="sm">
            Copies get the team's permissions, and need disk space. First stop all programs and jobs
            that use these files: what they write afterwards can be lost.
          </Text>
          <DialogButtons onCancel={() => setAsking(false)}>
            <Button
              onClick={() => {
                setAsking(false)
                onCopy()
              }}
            >
              Replace
            </Button>
          </DialogButtons>
        </Stack>
      )}
    </>
  )
}
