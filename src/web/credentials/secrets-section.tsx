import { Button, Group, Modal, Text } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { SecretJson } from '../../api/credentials/secrets.ts'
import { useServices } from '../api/services.tsx'
import { useItems } from '../api/use-read.ts'
import { formatExactly } from '../format/format-moment.ts'
import { Section } from '../settings/section.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { Hint } from '../shell/texts.ts'
import { SecretForm } from './secret-form.tsx'

function factsOf({ group, isFile, isAutomatic, isLost, changedAt }: SecretJson): string {
  const what = `${isFile ? 'File' : 'Variable'}${group === null ? '' : ` of the group ${group}`}`
  if (isLost) return `${what}. Its value is lost, and must be set again.`
  return `${what}${isAutomatic ? '' : ', on request'}. Set ${formatExactly(changedAt)}.`
}

/** Lists the secrets of the user and of the user's groups, and changes the user's own. */
export function SecretsSection(): ReactNode {
  const { api } = useServices()
  const { data = [], error, refetch } = useItems<SecretJson>(['secrets'], '/secrets')
  const [dialog, setDialog] = useState<'set' | 'delete' | null>(null)
  const [chosen, setChosen] = useState<SecretJson>()
  const close = () => setDialog(null)
  const done = () => refetch().then(close)
  const removal = useMutation({
    mutationFn: () => api.request('DELETE', `/secrets/${chosen?.name}`),
    onSuccess: done,
  })
  const open = (which: typeof dialog, secret?: SecretJson) => () => {
    removal.reset()
    setChosen(secret)
    setDialog(which)
  }
  return (
    <Section title="Secrets">
      <Hint>
        Passwords and keys that your new sessions and jobs get as variables. No page shows a value
        again.
      </Hint>
      <LoadProblem title="The secrets could not be loaded" error={error} onRetry={refetch} />
      {data.map((secret) => (
        <Group key={`${secret.name} ${secret.group}`} justify="space-between">
          <div style={{ overflowWrap: 'anywhere' }}>
            <Text fw={600}>{secret.name}</Text>
            <Text size="sm">{factsOf(secret)}</Text>
          </div>
          {secret.group === null && (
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
          known={chosen}
          taken={data.flatMap(({ name, group }) => (group === null ? name : []))}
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
