import { Button, Stack, Text, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import type { Scope } from '../../auth/api-token.ts'
import { DialogButtons } from '../shell/buttons.tsx'
import { ValueSelect } from '../shell/value-select.tsx'
import { ScopeChoice } from './scope-choice.tsx'
import type { CreatedToken } from './token-view.ts'
import { LIFETIMES } from './token-words.ts'
import { useCreateToken } from './use-tokens.ts'
import { Problem } from '../shell/load-problem.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'

/** The form for a new token: name, scopes and lifetime. */
export function NewTokenForm({
  onCreated,
  onCancel,
}: {
  onCreated: (created: CreatedToken) => void
  onCancel: () => void
}): ReactNode {
  const [name, setName] = useState('')
  const [scopes, setScopes] = useState<readonly Scope[]>(['read'])
  const [days, setDays] = useState<number | null>(90)
  const [tried, setTried] = useState(false)
  const create = useCreateToken()
  const nameProblem =
    tried && name.trim() === '' ? 'Enter a name, such as the purpose of the token.' : null
  const scopeProblem = tried && scopes.length === 0 ? 'Choose at least one permission.' : null

  const submit = (event: FormEvent): void => {
    event.preventDefault()
    setTried(true)
    if (name.trim() === '' || scopes.length === 0 || create.isPending) return
    create.mutate({ name: name.trim(), scopes, expiresInDays: days }, { onSuccess: onCreated })
  }

  return (
    <form onSubmit={submit} onChange={forgetError(create)} noValidate>
      <Stack gap="lg">
        <TextInput
          label="Name"
          description="The purpose of the token, so that you know later which one to revoke."
          placeholder="nightly report"
          maxLength={100}
          required
          data-autofocus
          value={name}
          error={nameProblem}
          onChange={(event) => setName(event.currentTarget.value)}
        />
        <ScopeChoice scopes={scopes} onChange={setScopes} problem={scopeProblem} />
        <ValueSelect
          label="Expires after"
          data={LIFETIMES.map(({ days: each, label }) => ({ value: each, label }))}
          value={days}
          onChange={setDays}
        />
        {days === null && (
          <Text size="sm" c="var(--atelier-warn)">
            If this token leaks, it can be misused until you revoke it. Revoke it when you no longer
            need it.
          </Text>
        )}
        {create.error !== null && (
          <Problem title="The token could not be created">{problemText(create.error)}</Problem>
        )}
        <DialogButtons onCancel={onCancel}>
          <Button type="submit" loading={create.isPending}>
            Create token
          </Button>
        </DialogButtons>
      </Stack>
    </form>
  )
}
