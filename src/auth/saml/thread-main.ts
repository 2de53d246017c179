// The thread in which a node verifies one SAML response; see verify-in-thread.ts.
import { parentPort, workerData } from 'node:worker_threads'
import { AtelierError } from '../../errors.ts'
import { Misconfigured, describeFailure } from '../openid/failures.ts'
import { UnknownSignature, verifyResponse } from './response.ts'
import type { ThreadOutcome } from './verify-in-thread.ts'

const outcome = await verifyResponse(...(workerData as Parameters<typeof verifyResponse>)).then(
  (assertion): ThreadOutcome => ({ assertion }),
  (error: unknown): ThreadOutcome => {
    const reason = describeFailure(error)
    if (error instanceof Misconfigured) return { kind: 'misconfigured', reason }
    if (error instanceof UnknownSignature) return { kind: 'unknown-signature', reason }
    if (error instanceof AtelierError) return { kind: 'failed', message: error.message, reason }
    throw error
  },
)
parentPort?.postMessage(outcome)
