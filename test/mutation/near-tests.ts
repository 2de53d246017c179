import { basename, dirname } from 'node:path'
import { importsOf } from '../runner/imports.ts'

/** Tests that run the built program, which has no mutants. */
const BUILT = /^test\/(browser|e2e|long)\//

/**
 * Returns the test files that must notice the mutants of `sources`: the quick tests that import one of them, directly or
 * through a neighbour of the source or a fixture beside the test. `texts` has all TypeScript files by their path.
 */
export function nearTests(
  sources: readonly string[],
  texts: ReadonlyMap<string, string>,
): readonly string[] {
  const importedBy = (file: string) => importsOf(file, texts.get(file) ?? '')
  const reaches = (test: string, file: string) =>
    sources.includes(file) ||
    importedBy(file).some(
      (source) =>
        sources.includes(source) &&
        (dirname(source) === dirname(file) || file.startsWith(`${dirname(test)}/fixtures`)),
    )
  return [...texts.keys()]
    .filter((file) => basename(file).endsWith('.test.ts') && !BUILT.test(file))
    .filter((test) => importedBy(test).some((file) => reaches(test, file)))
    .toSorted()
}
