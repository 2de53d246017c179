import { useEffect, useState, type ReactNode } from 'react'
import type { SignInPrompt } from '../../api/sign-in/sign-in-prompt.ts'
import { PasswordForm } from './password-form.tsx'
import { PromptForm } from './prompt-form.tsx'
import { isPrompt, type SignInAttempt, type useSignIn } from './use-sign-in.ts'

/** Asks for name and password, and then for everything else that PAM wants to know. */
export function PasswordSignIn({ signIn }: { signIn: ReturnType<typeof useSignIn> }): ReactNode {
  const { data, error, variables: attempt, mutate, reset } = signIn
  const [user, setUser] = useState('')
  const asked = isPrompt(data) ? data : undefined
  const working = signIn.isPending || (signIn.isSuccess && asked === undefined)
  const previous = attempt?.by === 'prompt' && error === null ? attempt.of : undefined
  const shown = asked === undefined ? previous : withEarlierMessages(asked, previous)
  const send = (next: SignInAttempt): void => {
    reset()
    mutate(next)
  }

  useEffect(() => {
    if (asked?.prompt === null)
      mutate({ by: 'prompt', user, of: withEarlierMessages(asked, previous) })
  }, [asked, previous, user, mutate])

  if (shown !== undefined) {
    return (
      <PromptForm
        key={shown.conversation}
        asked={shown}
        working={working}
        onSubmit={(answer) => send({ by: 'prompt', user, of: shown, answer })}
        onCancel={reset}
      />
    )
  }
  return (
    <PasswordForm
      knownUser={user}
      error={attempt?.by === 'link' ? null : error}
      working={working}
      onSubmit={(credentials) => {
        setUser(credentials.user)
        send({ by: 'password', ...credentials })
      }}
    />
  )
}

/** Keeps messages on the page until the user has answered a prompt. */
function withEarlierMessages(
  asked: SignInPrompt,
  previous: SignInPrompt | undefined,
): SignInPrompt {
  if (previous?.prompt !== null) return asked
  return { ...asked, messages: [...previous.messages, ...asked.messages] }
}
