import type { IdeStatus } from '../../ides/ide.ts'
import type { IdeName } from '../../config/ide-names.ts'

/** Returns the IDEs that the user may start; `allowed` is null if all are. */
export function allowedIdes(
  ides: readonly IdeStatus[],
  allowed: readonly IdeName[] | null,
): readonly IdeStatus[] {
  return ides.filter(({ name }) => allowed?.includes(name) !== false)
}
