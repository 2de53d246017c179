import { isIdPrefix } from '../../system/id-prefix.ts'
import { CommandFailure } from '../failure.ts'

/** How many candidates an error lists. */
const MAX_LISTED = 10

interface Named {
  readonly id: string
  readonly name: string | null
}

/** Returns the item with this id, else the items with this name, else those whose id begins with the text. */
export function findNamed<T extends Named>(items: readonly T[], text: string): readonly T[] {
  const tests = [
    ({ id }: T) => id === text,
    ({ name }: T) => name === text,
    ({ id }: T) => isIdPrefix(text, id),
  ]
  return tests.map((test) => items.filter(test)).find(({ length }) => length > 0) ?? []
}

/** Returns the error that asks for one of several ids. `describe` helps the user to choose. */
export function ambiguity<T extends Named>(
  kind: 'session' | 'job' | 'schedule' | 'publication',
  text: string,
  { matches, describe }: { readonly matches: readonly T[]; readonly describe: (item: T) => string },
): CommandFailure {
  const how = matches.some(({ name }) => name === text)
    ? 'are named'
    : 'have an id that begins with'
  const lines = matches.slice(0, MAX_LISTED).map((item) => `  ${item.id}  ${describe(item)}`)
  if (matches.length > MAX_LISTED) lines.push(`  and ${matches.length - MAX_LISTED} more`)
  return new CommandFailure(
    `${kind.toUpperCase()}_AMBIGUOUS`,
    [`Several ${kind}s ${how} ${text}. Use one of these ids:`, ...lines].join('\n'),
  )
}
