import { createHash } from 'node:crypto'
import { basename } from 'node:path'
import { importsOf } from './imports.ts'
import { IN_EVERY_PART, LONG_PARTS } from './long-parts.ts'
import { preparationsFor } from './preparations.ts'

/** The contents of all files of the project, by their path. */
export type Files = ReadonlyMap<string, string>

/** Files that no test runs unless it imports or names them. */
const NOT_PRODUCT = /^(?:(?:\.ci|bench|docs\/images|lint|test)\/|\.ox|.*\.md$)/

/** A part of the long tests. */
export interface Part {
  readonly name: string
  /** Returns whether a change of this file is a reason to run the part. The file may have been deleted. */
  readonly isTouchedBy: (file: string) => boolean
  /** Returns a hash of all that can change the part's result: the whole product, the part's tests, and what they use. */
  readonly fingerprint: () => string
}

/** Returns all parts, in alphabetical order. */
export function partsIn(files: Files): readonly Part[] {
  return Object.entries(LONG_PARTS).map(([name, tested]) => {
    const paths = [`test/long/${name}/`, ...tested, ...IN_EVERY_PART]
    const used = usedBy(`test/long/${name}/`, files)
    const isTouchedBy = (file: string) =>
      used.has(file) || paths.some((path) => file.startsWith(path))
    const fingerprint = () => {
      const inputs = [...files].filter(([file]) => !NOT_PRODUCT.test(file) || isTouchedBy(file))
      return createHash('sha256').update(JSON.stringify(inputs)).digest('hex')
    }
    return { name, isTouchedBy, fingerprint }
  })
}

/** Returns the fixtures, scripts and pages that the tests of a folder import or name, directly or not. */
function usedBy(folder: string, files: Files): ReadonlySet<string> {
  const own = [...files.keys()].filter((file) => file.startsWith(folder))
  const used = new Set([...own, ...preparationsFor(own).map(([script = '']) => script)])
  const named = [...files.keys()].filter(
    (file) => /^(?:docs|test)\//.test(file) && !file.endsWith('.ts'),
  )
  // The loop adds files to this set while it runs.
  for (const file of used) {
    if (file.endsWith('.md')) continue
    const text = files.get(file) ?? ''
    const words = new Set(text.match(/[\w.-]+/g))
    for (const other of importsOf(file, text)) if (NOT_PRODUCT.test(other)) used.add(other)
    for (const other of named) if (words.has(basename(other))) used.add(other)
  }
  return used
}

/**
 * Sorts parts by their last change, newest first, and those of one commit by the change before. `commits` lists the files of each
 * commit, newest first.
 */
export function byLastChange(
  parts: readonly Part[],
  commits: readonly (readonly string[])[],
): readonly Part[] {
  const history = (part: Part) =>
    commits.map((files) => (files.some(part.isTouchedBy) ? 'a' : 'b')).join('')
  const histories = new Map(parts.map((part) => [part, history(part)]))
  return parts.toSorted((a, b) => (histories.get(a) ?? '').localeCompare(histories.get(b) ?? ''))
}
