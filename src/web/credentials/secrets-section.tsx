import { Button, Group, Modal, Text } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { SecretJson } from '../../api/credentials/secrets.ts'
import { useMe } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import { useItems } from '../api/use-read.ts'
import { formatExactly } from '../format/format-moment.ts'
import { Section } from '../settings/section.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { Hint } from '../shell/texts.ts'
import { SecretForm, secretPath } from './secret-form.tsx'

function factsOf({ group, isFile, isAutomatic, isLost, changedAt }: SecretJson): string {
  const what = `${isFile ? 'File' : 'Variable'}${group === null ? '' : ` of the group ${group}`}`
  if (isLost) return `${what}. Its value is lost, and must be set again.`
  return `${what}${isAutomatic ? '' : ', on request'}. Set ${formatExactly(changedAt)}.`
}

/** Shows the user's own secrets, and those of each group that the user's role manages. */
export function SecretsSection(): ReactNode {
  const { secretGroups = [] } = useMe().data ?? {}
  return [null, ...secretGroups].map((group) => <Secrets key={group} group={group} />)
}

/** Lists and changes the secrets of a group. With null, changes the user's own, and also lists those of the user's groups. */
function Secrets({ group }: { group: string | null }): ReactNode {
  const { api } = useServices()
  const path = group === null ? '/secrets' : '/group-secrets'
  const { data: all = [], error, refetch } = useItems<SecretJson>(['secrets', path], path)
  const data = all.filter((secret) => group === null || secret.group === group)
  const [dialog, setDialog] = useState<'set' | 'delete' | null>(null)
  const [chosen, setChosen] = useState<SecretJson>()
  const close = () => setDialog(null)
  const done = () => refetch().then(close)
  const removal = useMutation({
    mutationFn: () => api.request('DELETE', secretPath(chosen?.name ?? '', group)),
    onSuccess: done,
  })
  const open = (which: typeof dialog, secret?: SecretJson) => () => {
    removal.reset()
    setChosen(secret)
    setDialog(which)
  }
  return (
    <Section title={group === null ? 'Secrets' : `Secrets of ${group}`}>
      <Hint>
        {group === null
          ? 'Passwords and keys that your new sessions and jobs get as variables. No page shows a value again.'
          : 'The new sessions and jobs of all members get them as variables, so each member can read them.'}
      </Hint>
      <LoadProblem title="The secrets could not be loaded" error={error} onRetry={refetch} />
      {data.map((secret) => (
        <Group key={`${secret.name} ${secret.group}`} justify="space-between">
          <div style={{ overflowWrap: 'anywhere' }}>
            <Text fw={600}>{secret.name}</Text>
            <Text size="sm">{factsOf(secret)}</Text>
          </div>
          {secret.group === group && (
            <Group gap="xs">
              <Button
                variant="default"
                aria-label={`Replace ${secret.name}`}
                onClick={open('set', secret)}
              >
                Replace
              </Button>
              <Button
                variant="default"
                aria-label={`Delete ${secret.name}`}
                onClick={open('delete', secret)}
              >
                Delete
              </Button>
            </Group>
          )}
        </Group>
      ))}
      <Group>
        <Button variant="default" onClick={open('set')}>
          Add secret
        </Button>
      </Group>
      <Modal
        opened={dialog === 'set'}
        onClose={close}
        title={chosen ? `Replace ${chosen.name}` : 'Add secret'}
      >
        <SecretForm
          group={group}
          known={chosen}
          taken={data.flatMap((secret) => (secret.group === group ? secret.name : []))}
          onSaved={done}
        />
      </Modal>
      <QuestionDialog
        opened={dialog === 'delete'}
        onClose={close}
        title={`Delete ${chosen?.name}?`}
        button="Delete secret"
        dangerous
        pending={removal.isPending}
        error={removal.error}
        problem="The secret was not deleted"
        onConfirm={() => removal.mutate()}
      >
        New sessions and jobs do not get it. Running ones keep it.
      </QuestionDialog>
    </Section>
  )
}
