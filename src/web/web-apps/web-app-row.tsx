import { Anchor, Button, Group, Stack, Switch, Text, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { openingPath } from '../../sessions/web-apps/app-address.ts'
import { CopyButton } from '../shell/copy-button.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { forgetError, problemsByField } from '../shell/problems-by-field.ts'
import { showProblem } from '../shell/show-problem.ts'
import { Problem } from '../shell/load-problem.tsx'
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
  const close = (): void => {
    setAsking(false)
    share.mutate(
      { port, audience: null },
      { onError: (error) => showProblem('The web app is still open for others', error) },
    )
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
          {sharing !== 'nobody' && !asking && (
            <SmallButton
              aria-label={`Change the users of port ${port}`}
              onClick={() => setAsking(true)}
            >
              Change…
            </SmallButton>
          )}
          <SmallButton aria-label={`Close port ${port} for others`} onClick={close}>
            Close for others
          </SmallButton>
        </Group>
      )}
      {asking && (
        <AudienceForm
          id={id}
          port={port}
          audience={audience}
          mayBeEveryone={sharing === 'everyone'}
          onClose={() => setAsking(false)}
        />
      )}
    </Stack>
  )
}

function AudienceForm({
  id,
  port,
  audience,
  mayBeEveryone,
  onClose,
}: {
  id: string
  port: number
  audience: AppAudience | undefined
  mayBeEveryone: boolean
  onClose: () => void
}): ReactNode {
  const share = useShareApp(id)
  const { fields, rest } = problemsByField(share.error, ['users'])
  const [everyone, setEveryone] = useState(mayBeEveryone && audience?.everyone === true)
  const [text, setText] = useState(audience?.users.join(', ') ?? '')
  const users = namesIn(text)
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    share.mutate(
      { port, audience: { everyone, users: everyone ? [] : users } },
      { onSuccess: onClose },
    )
  }
  return (
    <form onSubmit={submit} onChange={forgetError(share)}>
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
            error={fields.users}
            onChange={(event) => setText(event.currentTarget.value)}
            autoFocus
          />
        )}
        {rest !== null && <Problem title="The web app was not opened">{rest}</Problem>}
        <Group gap="xs">
          <Button
            type="submit"
            size="compact-md"
            fz="sm"
            disabled={!everyone && users.length === 0}
            loading={share.isPending}
          >
            Open for them
          </Button>
          <SmallButton onClick={onClose}>Cancel</SmallButton>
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
