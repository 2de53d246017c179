import { Button, Group, Loader, Stack, Text, TextInput } from '@mantine/core'
import { useEffect, useId, useRef, type FormEvent, type ReactNode } from 'react'
import type { SignInPrompt } from '../../api/sign-in/sign-in-prompt.ts'

/** PAM's texts are made for terminals: Duo lists its options in lines of their own. */
const AS_WRITTEN = { whiteSpace: 'pre-wrap', overflowWrap: 'anywhere' } as const

/** Shows PAM's messages, and asks for the answer to its prompt, such as a one-time code. */
export function PromptForm({
  asked: { messages, prompt },
  working,
  onSubmit,
  onCancel,
}: {
  asked: SignInPrompt
  working: boolean
  onSubmit: (answer: string) => void
  onCancel: () => void
}): ReactNode {
  const field = useRef<HTMLInputElement>(null)
  const messagesId = useId()
  useEffect(() => field.current?.focus({ preventScroll: true }), [])

  const submit = (event: FormEvent): void => {
    event.preventDefault()
    // An empty answer is valid: some modules only wait for the Enter key.
    if (!working) onSubmit(field.current?.value ?? '')
  }

  return (
    <form
      onSubmit={submit}
      method="post"
      action="/sign-in"
      aria-label="Continue the sign-in"
      aria-describedby={messagesId}
    >
      <Stack gap="md">
        <Stack gap="xs" id={messagesId} role="status">
          {messages.length === 0 && <Text>This server needs more than your password.</Text>}
          {messages.map(({ text, isError }, at) => (
            <Text key={at} style={AS_WRITTEN} {...(isError && { c: 'var(--atelier-bad)' })}>
              {text}
            </Text>
          ))}
        </Stack>
        {prompt === null ? (
          <Loader size="sm" role="img" aria-label="Waiting" />
        ) : (
          <TextInput
            ref={field}
            label={prompt.text.trim() || 'Answer'}
            styles={{ label: AS_WRITTEN }}
            type={prompt.isSecret ? 'password' : 'text'}
            name="answer"
            maxLength={4096}
            autoComplete="one-time-code"
            autoCapitalize="none"
            autoCorrect="off"
            spellCheck={false}
          />
        )}
        <Group grow>
          <Button variant="default" onClick={onCancel}>
            Cancel
          </Button>
          {prompt !== null && (
            <Button type="submit" loading={working}>
              Continue
            </Button>
          )}
        </Group>
      </Stack>
    </form>
  )
}
