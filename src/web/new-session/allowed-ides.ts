import type { IdeName } from '../../config/ide-names.ts'

/** Returns the IDEs and apps that the user may start; `allowed` is null if all are. */
export function allowedIdes<T extends { readonly name: IdeName }>(
  ides: readonly T[],
  allowed: readonly IdeName[] | null,
): readonly T[] {
  return ides.filter(({ name }) => allowed?.includes(name) !== false)
}
