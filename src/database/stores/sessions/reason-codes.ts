import type { ReasonCode, StopCode } from '../../../sessions/session.ts'

/**
 * A stored code. It contains its sentence, because nodes without codes change only the column of the sentence. The code is
 * then out of date.
 */
export interface Coded<Code> {
  readonly code: Code | null
  readonly sentence: string
}

/** Returns what to store for a sentence and its code. */
export function coded<Code>(sentence: string | null, code: Code | null = null): Coded<Code> | null {
  return sentence === null ? null : { code, sentence }
}

// The sentences below are those of releases 0.1.0-early.1 and 0.1.0-early.2, which have no codes.
// They do not follow changes of wording.

export function reasonCodeOf(
  sentence: string | null,
  stored: Coded<ReasonCode> | null,
): ReasonCode | null {
  if (sentence === null) return null
  if (stored?.sentence === sentence) return stored.code
  if (sentence.startsWith('It did not answer within')) return 'start-timeout'
  if (sentence.startsWith('It ended before it was ready:')) return 'ended-early'
  return sentence.startsWith('No response from ') ? 'host-silent' : null
}

/** Returns the code of the reason why a session is being stopped. */
export function stopCodeOf(
  sentence: string | null,
  stored: Coded<StopCode> | null,
): StopCode | null {
  if (sentence === null) return null
  if (stored?.sentence === sentence) return stored.code
  return sentence.endsWith(' by an administrator.') ? 'administrator' : 'limit'
}
