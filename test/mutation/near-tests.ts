import { basename, dirname } from 'node:path'
import { importsOf } from '../runner/imports.ts'

/** Tests that run the built program, which has no mutants. */
const BUILT = /^test\/(browser|e2e|long|smoke)\//
/** Takes half a minute, which each surviving mutant would cost. The tests of the deciding functions must notice mutants alone. */
const TOO_SLOW = 'test/auth/credential-rule.test.ts'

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
    .filter((file) => basename(file).endsWith('.test.ts') && !BUILT.test(file) && file !== TOO_SLOW)
    .filter((test) => importedBy(test).some((file) => reaches(test, file)))
    .toSorted()
}
