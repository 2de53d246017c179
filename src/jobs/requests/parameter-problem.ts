import type { DeclaredParameter } from './declared-parameters.ts'

/** Returns what is wrong with the parameters of a document; undefined if nothing is. `declared` is undefined while unknown. */
export function parameterProblem(
  args: readonly string[],
  declared: readonly DeclaredParameter[] | undefined,
): string | undefined {
  const bare = args.find((argument) => !argument.includes('='))
  if (bare !== undefined) return `Write “${bare}” as name=value.`
  if (declared === undefined) return undefined
  const names = declared.map(({ name }) => name)
  const unknown = args.map(parameterName).find((name) => !names.includes(name))
  if (unknown === undefined) return undefined
  return `The document has no parameter “${unknown}”. It has: ${names.join(', ') || 'none'}.`
}

function parameterName(argument: string): string {
  return argument.slice(0, argument.indexOf('='))
}
