/**
 * A stored code. It contains its sentence, because some statements change only the column of the sentence. The code is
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

/** Returns the code of a sentence; null if it has none. */
export function codeOf<Code>(sentence: string | null, stored: Coded<Code> | null): Code | null {
  return stored?.sentence === sentence ? stored.code : null
}
