import { dirname, join } from 'node:path'

/** Returns the files of the project that a module loads, without those of which it imports only types. */
export function importsOf(file: string, text: string): readonly string[] {
  const imports = text.matchAll(/(?:^(?:import|export) (?!type )[^'(=]*|\bimport\()'(\.[^']*)'/gm)
  return [...imports].map(([, path = '']) => join(dirname(file), path))
}
