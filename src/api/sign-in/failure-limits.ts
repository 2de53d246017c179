import type { IncomingMessage } from 'node:http'
import { FailureLimit, RateLimit } from '../rate-limit.ts'
import type { Log } from '../../log.ts'
import type { Tally } from '../../system/tally.ts'

interface FailureDeps {
  /** Returns the allowed failures per minute of each client. Read on every request. */
  readonly perMinute: () => number
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
  /** Counts failed sign-ins and invalid API tokens. */
  readonly wrongSecrets: Tally<'sign-in' | 'token'>
  readonly log: Log
}

/** Creates the limits for wrong passwords and links. */
export function signInFailures({ perMinute, clientOf, wrongSecrets, log }: FailureDeps) {
  const failures = new FailureLimit({
    limit: new RateLimit({ perMinute }),
    clientOf,
    onFailure: (address) => {
      wrongSecrets.add('sign-in')
      // Leave out the user name: users sometimes type their password there.
      log.info({ address }, 'sign-in failed')
    },
  })
  // Counted per account, so that a password cannot be guessed from many addresses.
  const ofAccount = new RateLimit({ perMinute: () => Math.ceil(perMinute() / 3) })
  const accountFailures = new FailureLimit({ limit: ofAccount, clientOf })
  return { failures, accountFailures }
}

/**
 * Creates the limit for invalid API tokens. They count separately, so that a program with an expired token does not block
 * sign-ins from the same address.
 */
export function tokenFailures({ perMinute, clientOf, wrongSecrets, log }: FailureDeps) {
  return new FailureLimit({
    limit: new RateLimit({ perMinute }),
    clientOf,
    onFailure: (address) => {
      wrongSecrets.add('token')
      log.info({ address }, 'invalid API token')
    },
  })
}
