import { Worker } from 'node:worker_threads'
import { AtelierError } from '../../errors.ts'
import { Semaphore } from '../../system/semaphore.ts'
import { Misconfigured } from '../openid/failures.ts'
import { UnknownSignature, type verifyResponse } from './response.ts'
import type { XmlElement } from './xml.ts'

/** The bundle of thread-main.ts. */
const PROGRAM = new URL('../../saml-thread.js', import.meta.url)

/** The result of `verifyResponse`. Errors lose their class between threads. */
export type ThreadOutcome =
  | { readonly assertion: XmlElement }
  | { readonly kind: 'misconfigured' | 'unknown-signature'; readonly reason: string }
  | { readonly kind: 'failed'; readonly message: string; readonly reason: string }

/**
 * Returns a `verifyResponse` that works in a thread. A large response takes most of a second for each certificate, and any
 * client can send one. In the node's own thread, that would interrupt the traffic of all sessions.
 */
export function verifyInThread(program = PROGRAM): typeof verifyResponse {
  const threads = new Semaphore({ atOnce: 2 })
  return async (...workerData) => {
    const outcome = await threads.take(() => outcomeOf(new Worker(program, { workerData })))
    if ('assertion' in outcome) return outcome.assertion
    const cause = new Error(outcome.reason)
    if (outcome.kind === 'failed')
      throw new AtelierError('SIGN_IN_FAILED', outcome.message, { cause })
    throw outcome.kind === 'misconfigured'
      ? new Misconfigured(outcome.reason)
      : new UnknownSignature(cause)
  }
}

async function outcomeOf(worker: Worker): Promise<ThreadOutcome> {
  try {
    return await new Promise((resolve, reject) => {
      const fail = (cause: unknown) => reject(new AtelierError('INTERNAL', undefined, { cause }))
      worker.once('message', resolve).on('error', fail).once('messageerror', fail)
      worker.once('exit', (code) => fail(new Error(`The thread ended with the code ${code}.`)))
    })
  } finally {
    await worker.terminate()
  }
}
