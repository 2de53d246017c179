import { useMutation, type UseMutationResult } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import type { SamlReturn } from '../../api/sign-in/saml-return.ts'
import type { SignInPrompt } from '../../api/sign-in/sign-in-prompt.ts'
import type { SignInWait } from '../../api/sign-in/sign-in-wait.ts'
import { ApiError, type Api } from '../api/api.ts'
import { useServices } from '../api/services.tsx'
import { storedText } from '../shell/storage.ts'
import { awaitTurn } from './await-turn.ts'
import { readNext, rememberNext, takeNext } from './remembered-next.ts'

/**
 * A sign-in attempt: with the token of a link, with name and password, through the proxy, or at the identity provider.
 * For the provider, the first attempt opens its page, and the second one has the answer that it has sent back.
 */
export type SignInAttempt =
  | { readonly by: 'link'; readonly token: string }
  | { readonly by: 'password'; readonly user: string; readonly password: string }
  | {
      readonly by: 'prompt'
      readonly user: string
      readonly of: SignInPrompt
      readonly answer?: string
    }
  | { readonly by: 'proxy' }
  | { readonly by: 'provider'; readonly answer: string }
  | { readonly by: 'provider'; readonly saml: SamlReturn }
  | { readonly by: 'provider'; readonly protocol: 'openid' | 'saml'; readonly mayChange: boolean }

/** The page where the sign-in continues. */
interface Elsewhere {
  readonly url: string
}

type Step = Elsewhere | SignInPrompt | null

/** How often a sign-in begins again because its queue is gone. An upgrade restarts one node after the other. */
const MAX_REPETITIONS = 3

/**
 * Signs in, automatically if the address contains a token or an answer of the provider, and opens the page that the user wanted.
 * While a first sign-in waits for its turn, `ahead` is the number of earlier ones.
 */
export function useSignIn(): UseMutationResult<Step, Error, SignInAttempt> & {
  readonly ahead: number | undefined
} {
  const [ahead, setAhead] = useState<number>()
  const { api, news } = useServices()
  const send = async (attempt: SignInAttempt): Promise<Step> => {
    const [path, body] = requestOf(attempt)
    setAhead(undefined)
    const step = await api.request<Step | SignInWait>('POST', path, { body })
    if (step !== null) {
      if (!('ticket' in step)) return step
      try {
        await awaitTurn(api, step, setAhead)
      } catch (error) {
        const isLost = error instanceof ApiError && error.code === 'SIGN_IN_TIMED_OUT'
        if (isLost && takeRepetition()) return send(toRepetition(attempt))
        throw error
      }
    }
    // Otherwise a browser without the cookie would go to the provider and back for ever.
    if (attempt.by === 'provider') await requireCookie(api)
    return null
  }
  const signIn = useMutation({
    mutationFn: send,
    onSuccess: (elsewhere) => {
      if (isPrompt(elsewhere)) return
      // Without an entry in the history, the back button skips the sign-in page, which would lead to the provider again.
      if (elsewhere !== null) return window.location.replace(elsewhere.url)
      news.notify('signed-in')
      enter()
    },
    // The password must not stay in memory.
    gcTime: 0,
  })
  useEffect(() => news.on('signed-in', enter), [news])
  const { mutate } = signIn

  useEffect(() => {
    const read = (): void => {
      rememberNext(new URLSearchParams(window.location.search).get('next'))
      const token = takeToken()
      if (token !== '') mutate({ by: 'link', token })
      const answer = takeResponse()
      if (answer !== undefined) mutate({ by: 'provider', answer })
      const saml = takeSamlReturn()
      if (saml !== undefined) mutate({ by: 'provider', saml })
    }
    read()
    // A link pasted into the same tab changes only the fragment.
    window.addEventListener('hashchange', read)
    return () => window.removeEventListener('hashchange', read)
  }, [mutate])

  return { ...signIn, ahead }
}

const repetitions = storedText('sessionStorage', 'atelier-sign-in-repetitions')

/** Counts a repetition in this tab, and returns whether it is allowed. A browser without storage could repeat for ever. */
function takeRepetition(): boolean {
  const count = Number(repetitions.read()) + 1
  repetitions.write(String(count))
  return count <= MAX_REPETITIONS && repetitions.read() !== null
}

/** The answer of a provider works once, so its repetition begins at the provider. */
function toRepetition(attempt: SignInAttempt): SignInAttempt {
  if (attempt.by !== 'provider') return attempt
  return { by: 'provider', protocol: 'saml' in attempt ? 'saml' : 'openid', mayChange: false }
}

let isEntering = false

/** Loads the wanted page from the server, because only a page that a signed-in browser loads has a key. */
function enter(): void {
  // Another tab may report its sign-in while the page loads, and the wanted page is forgotten by then.
  if (!isEntering) window.location.replace(takeNext())
  isEntering = true
}

/** True if an attempt has not signed in yet, because PAM needs more than the password. */
export function isPrompt(result: Step | undefined): result is SignInPrompt {
  return result !== undefined && result !== null && 'conversation' in result
}

async function requireCookie(api: Api): Promise<void> {
  try {
    await api.request('GET', '/me')
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 'NOT_SIGNED_IN') throw error
    throw new Error(
      'You have signed in, but your browser did not keep the sign-in. Allow cookies for this site. If that does not help, tell your administrator.',
      { cause: error },
    )
  }
}

function requestOf(attempt: SignInAttempt): [path: string, body: object | undefined] {
  switch (attempt.by) {
    case 'link':
      return ['/sign-in', { token: attempt.token }]
    case 'password':
      return ['/sign-in/password?prompts=true', { user: attempt.user, password: attempt.password }]
    case 'prompt': {
      const { user, of, answer } = attempt
      const path = `/sign-in/password/answer?node=${encodeURIComponent(of.node)}`
      return [path, { user, conversation: of.conversation, answer }]
    }
    case 'proxy':
      return ['/sign-in/proxied?queue=true', undefined]
    case 'provider': {
      if ('answer' in attempt) return ['/sign-in/openid?queue=true', { query: attempt.answer }]
      if ('saml' in attempt) {
        if ('problem' in attempt.saml) throw new Error(attempt.saml.problem)
        return ['/sign-in/saml?queue=true', attempt.saml]
      }
      const { protocol, mayChange } = attempt
      const next = readNext()
      return [`/sign-in/${protocol}/begin`, { mayChange, ...(next !== null && { next }) }]
    }
  }
}

// Removes the token, which is a secret, from the address bar and the history before anything else happens.
function takeToken(): string {
  const token = window.location.hash.slice(1)
  if (token !== '') window.history.replaceState(window.history.state, '', '/sign-in')
  return token
}

// Removes the answer, which works once, from the address bar and the history.
function takeResponse(): string | undefined {
  const { search } = window.location
  const query = new URLSearchParams(search)
  if (!query.has('state') || !(query.has('code') || query.has('error'))) return undefined
  window.history.replaceState(window.history.state, '', '/sign-in')
  return search.slice(1)
}

// Removes the response from the page. With a replaced entry in the history, a reload does not post the response again.
function takeSamlReturn(): SamlReturn | undefined {
  const element = document.querySelector<HTMLMetaElement>('meta[name="saml-return"]')
  if (element === null) return undefined
  element.remove()
  window.history.replaceState(window.history.state, '', '/sign-in')
  return JSON.parse(decodeURIComponent(element.content)) as SamlReturn
}
