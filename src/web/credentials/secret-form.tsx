import { Button, Checkbox, Group, Stack, Textarea, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import type { SecretJson } from '../../api/credentials/secrets.ts'
import { useServices } from '../api/services.tsx'
import { Problem } from '../shell/load-problem.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'

/** Keeps the browser from changing the text, storing it, or sending it to a spelling service. */
const VERBATIM = {
  autoComplete: 'off',
  autoCapitalize: 'off',
  autoCorrect: 'off',
  spellCheck: false,
  required: true,
}

/** Returns the path of a secret in the API. `group` is null for the user's own. */
export function secretPath(name: string, group: string | null): string {
  return group === null
    ? `/secrets/${name}`
    : `/group-secrets/${name}?group=${encodeURIComponent(group)}`
}

/** Adds a secret whose name is not `taken`, or replaces the `known` one. */
export function SecretForm({
  group,
  known,
  taken,
  onSaved,
}: {
  group: string | null
  known: SecretJson | undefined
  taken: readonly string[]
  onSaved: () => Promise<void>
}): ReactNode {
  const { api } = useServices()
  const [name, setName] = useState(known?.name ?? '')
  const [value, setValue] = useState('')
  const [isFile, setIsFile] = useState(known?.isFile ?? false)
  const [isAutomatic, setIsAutomatic] = useState(known?.isAutomatic ?? true)
  const save = useMutation({
    async mutationFn() {
      if (!/^\w+$/.test(name)) throw new Error('Use only letters, digits and _ in the name.')
      if (!known && taken.includes(name))
        throw new Error(`${name} exists already. Choose Replace beside it.`)
      const bytes = Array.from(new TextEncoder().encode(value), (byte) =>
        String.fromCodePoint(byte),
      )
      await api.request('PUT', secretPath(name, group), {
        body: { valueBase64: btoa(bytes.join('')), isFile, isAutomatic },
      })
    },
    onSuccess: onSaved,
  })
  return (
    <form
      onChange={forgetError(save)}
      onSubmit={(event) => {
        event.preventDefault()
        save.mutate()
      }}
    >
      <Stack gap="md">
        {!known && (
          <TextInput
            {...VERBATIM}
            data-autofocus
            label="Name"
            placeholder="DB_PASSWORD"
            value={name}
            onChange={({ target }) => setName(target.value.trim())}
          />
        )}
        <Textarea
          {...VERBATIM}
          data-autofocus
          label="Value"
          description={
            !isFile && value !== value.trim()
              ? 'The space or line break at its start or end is a part of the value.'
              : `It is visible until you save.${isFile ? '' : ' Shift+Enter adds a line.'}`
          }
          rows={3}
          value={value}
          onChange={({ target }) => setValue(target.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || event.shiftKey || isFile || event.nativeEvent.isComposing)
              return
            event.preventDefault()
            event.currentTarget.form?.requestSubmit()
          }}
        />
        <Checkbox
          label="As a file"
          description="The variable has the path of a private file with the value."
          checked={isFile}
          onChange={() => setIsFile(!isFile)}
        />
        <Checkbox
          label="Only on request"
          description="Only for jobs and schedules whose variable ATELIER_SECRETS names it."
          checked={!isAutomatic}
          onChange={() => setIsAutomatic(!isAutomatic)}
        />
        {save.error && (
          <Problem title="The secret was not saved">
            {problemText(save.error, { valueBase64: 'Value' })}
          </Problem>
        )}
        <Group justify="flex-end">
          <Button type="submit" loading={save.isPending}>
            Save secret
          </Button>
        </Group>
      </Stack>
    </form>
  )
}
