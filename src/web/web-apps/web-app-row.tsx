import { Anchor, Button, Group, Stack, Switch, Text, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { openingPath } from '../../sessions/web-apps/app-address.ts'
import { CopyButton } from '../shell/copy-button.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { Hint } from '../shell/texts.ts'
import { useShareApp, type AppAudience, type WebAppList } from './use-web-apps.ts'

/** A web app of a session, with its link and the users who can open it. */
export function WebAppRow({
  id,
  port,
  process,
  audience,
  sharing,
}: {
  id: string
  port: number
  /** The name of the program; undefined if none listens on the port now. */
  process: string | undefined
  /** Undefined if only the owner may open the app. */
  audience: AppAudience | undefined
  sharing: WebAppList['sharing']
}): ReactNode {
  const [asking, setAsking] = useState(false)
  const share = useShareApp(id)
  const path = openingPath({ id, port })
  const open = (wanted: AppAudience | null): void => {
    // After a failure, the form keeps the names, so that users can correct them.
    share.mutate({ port, audience: wanted }, { onSuccess: () => setAsking(false) })
  }
  return (
    <Stack gap="xs">
      <Group justify="space-between" gap="xs">
        <span>
          <Anchor href={path} target="_blank" rel="noopener">
            Port {port}
          </Anchor>{' '}
          <Hint component="span">{process ?? 'No program listens on it.'}</Hint>
        </span>
        {audience === undefined && sharing !== 'nobody' && !asking && (
          <SmallButton aria-label={`Open port ${port} for others`} onClick={() => setAsking(true)}>
            Open for others…
          </SmallButton>
        )}
      </Group>
      {audience !== undefined && (
        <Group gap="xs">
          <Text size="sm">{audienceWords(audience)}</Text>
          <CopyButton text={new URL(path, window.location.origin).href} label="Copy link" />
          <SmallButton aria-label={`Close port ${port} for others`} onClick={() => open(null)}>
            Close for others
          </SmallButton>
        </Group>
      )}
      {asking && (
        <AudienceForm
          mayBeEveryone={sharing === 'everyone'}
          isPending={share.isPending}
          onOpen={open}
          onCancel={() => setAsking(false)}
        />
      )}
    </Stack>
  )
}

function AudienceForm({
  mayBeEveryone,
  isPending,
  onOpen,
  onCancel,
}: {
  mayBeEveryone: boolean
  isPending: boolean
  onOpen: (audience: AppAudience) => void
  onCancel: () => void
}): ReactNode {
  const [everyone, setEveryone] = useState(false)
  const [text, setText] = useState('')
  const users = namesIn(text)
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    onOpen({ everyone, users: everyone ? [] : users })
  }
  return (
    <form onSubmit={submit}>
      <Stack gap="xs">
        <Text size="sm">
          Others see the app and nothing else of your session. The app runs with your rights, so
          open only apps that others may use like that.
        </Text>
        {mayBeEveryone && (
          <Switch
            label="Everybody who is signed in"
            checked={everyone}
            onChange={(event) => setEveryone(event.currentTarget.checked)}
          />
        )}
        {!everyone && (
          <TextInput
            label="User names"
            placeholder="ada, grace"
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
            autoFocus
          />
        )}
        <Group gap="xs">
          <Button
            type="submit"
            size="compact-md"
            fz="sm"
            disabled={!everyone && users.length === 0}
            loading={isPending}
          >
            Open for them
          </Button>
          <SmallButton onClick={onCancel}>Cancel</SmallButton>
        </Group>
      </Stack>
    </form>
  )
}

/** Reads user names that are separated by spaces or commas. */
function namesIn(text: string): readonly string[] {
  return [...new Set(text.split(/[\s,;]+/).filter((name) => name !== ''))]
}

function audienceWords({ everyone, users }: AppAudience): string {
  return everyone ? 'Open for everybody who is signed in' : `Open for ${users.join(', ')}`
}
