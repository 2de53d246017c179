import { Alert, Button, Group, Stack, Text, TextInput } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import { offerWords } from '../../api/publications/publication-words.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'
import { showProblem } from '../shell/show-problem.ts'
import { CopyFiles } from './publication-content.tsx'
import { useAction } from './use-publications.ts'

/** Lets the user take over a publication, or decline it. */
export function Offer({ publication }: { publication: PublicationJson }): ReactNode {
  const { owner, current } = publication
  const [name, setName] = useState(publication.name)
  const accept = useAction(publication, 'POST', '/accept')
  const decline = useAction(publication, 'PUT', '/offer')
  return (
    <Alert title={`You can take over ${publication.name} from ${owner}`} role="region">
      <Stack gap="xs" align="flex-start">
        <Text size="sm">{offerWords(publication)}</Text>
        <TextInput
          label="Name among your publications"
          value={name}
          error={accept.error && problemText(accept.error)}
          onInput={forgetError(accept)}
          onChange={(event) => setName(event.currentTarget.value)}
        />
        <Group gap="xs">
          <Button
            size="compact-md"
            fz="sm"
            loading={accept.isPending}
            onClick={() => accept.mutate({ name, version: current?.id, withSecrets: true })}
          >
            Take over
          </Button>
          {current && <CopyFiles publication={publication} />}
          <SmallButton
            onClick={() =>
              decline.mutate(
                { user: null },
                { onError: (error) => showProblem('The offer could not be declined', error) },
              )
            }
          >
            Decline
          </SmallButton>
        </Group>
      </Stack>
    </Alert>
  )
}
