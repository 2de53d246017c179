import { Alert, Button, Modal, Stack, TextInput } from '@mantine/core'
import { notifications } from '@mantine/notifications'
import { useState, type FormEvent, type ReactNode } from 'react'
import { useLocation } from 'wouter'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import type { PublishedJson } from '../../api/publications/published.ts'
import { useMe } from '../api/queries.ts'
import { useChange } from '../api/use-read.ts'
import { DialogButtons } from '../shell/buttons.tsx'
import { Problem } from '../shell/load-problem.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'
import { manageAddress } from './addresses.ts'
import { ReadersField } from './readers-field.tsx'
import { PUBLICATIONS, usePublications } from './use-publications.ts'

/** What all ways to publish ask: the name and the readers. `children` are the fields of one way. */
export function PublishDialog({
  route,
  fields,
  name,
  suggestion,
  isSource,
  onName,
  onClose,
  children,
}: {
  route: string
  /** The fields of the request beside name and readers; undefined while it cannot be sent. */
  fields: object | undefined
  /** The name that the user has typed. */
  name: string
  /** The name that the server would choose. */
  suggestion: string | undefined
  /** Returns true for the publication that gets a new version without a name. */
  isSource: (publication: PublicationJson) => boolean
  onName: (name: string) => void
  onClose: () => void
  children: ReactNode
}): ReactNode {
  const [, navigate] = useLocation()
  const user = useMe().data?.user
  const own = usePublications().data?.items.filter(({ owner }) => owner === user)
  const existing = own?.find((each) => (name === '' ? isSource(each) : each.name === name))
  const [readers, setReaders] = useState<readonly string[]>()
  const publish = useChange(PUBLICATIONS, (api, body: object) =>
    api.request<PublishedJson>('POST', route, { body }),
  )
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    publish.mutate(
      { ...fields, name: name || existing?.name, readers },
      {
        onSuccess({ publication, warnings }) {
          showWarnings(warnings)
          navigate(manageAddress(publication.id), { replace: true })
        },
      },
    )
  }
  return (
    <Modal opened onClose={onClose} title="Publish" size="lg">
      <form onSubmit={submit} onChange={forgetError(publish)}>
        <Stack>
          {children}
          <TextInput
            label="Name"
            description="Small letters, digits and hyphens. The address of a new publication begins with it."
            placeholder={existing?.name ?? suggestion ?? ''}
            autoCapitalize="off"
            spellCheck={false}
            value={name}
            onChange={(event) => onName(event.currentTarget.value.trim())}
          />
          {existing && (
            <Alert role="status">
              This becomes the new version of your publication {existing.name}, at the same address.
            </Alert>
          )}
          <ReadersField
            readers={readers ?? existing?.managed?.readers ?? []}
            onChange={setReaders}
          />
          {publish.error && (
            <Problem title="It was not published">{problemText(publish.error)}</Problem>
          )}
          <DialogButtons onCancel={onClose}>
            <Button
              type="submit"
              disabled={fields === undefined || own === undefined}
              loading={publish.isPending}
            >
              Publish
            </Button>
          </DialogButtons>
        </Stack>
      </form>
    </Modal>
  )
}

export function showWarnings(warnings: readonly string[]): void {
  for (const message of warnings)
    notifications.show({ color: 'yellow.9', message, autoClose: false })
}
