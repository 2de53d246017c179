import { basename, dirname, join } from 'node:path'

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
  const importsOf = (file: string) =>
    [...(texts.get(file) ?? '').matchAll(/^import (?!type )[^']*'(\.[^']*)'/gm)].map(([, path]) =>
      join(dirname(file), path ?? ''),
    )
  const reaches = (test: string, file: string) =>
    sources.includes(file) ||
    importsOf(file).some(
      (source) =>
        sources.includes(source) &&
        (dirname(source) === dirname(file) || file.startsWith(`${dirname(test)}/fixtures`)),
    )
  return [...texts.keys()]
    .filter((file) => basename(file).endsWith('.test.ts') && !BUILT.test(file))
    .filter((test) => importsOf(test).some((file) => reaches(test, file)))
    .toSorted()
}
