import { createHash } from 'node:crypto'
import { basename } from 'node:path'
import { importsOf } from './imports.ts'
import { IN_EVERY_PART, LONG_PARTS, OF_TOOLS, ON_FINAL_CODE } from './long-parts.ts'
import { preparationsFor } from './preparations.ts'

/** The contents of all files of the project, by their path. */
export type Files = ReadonlyMap<string, string>

/** Files that no test runs unless it imports or names them. */
const NOT_PRODUCT = /^(?:(?:\.ci|bench|docs\/images|lint|test)\/|\.ox|.*\.md$)/

/** The version in package.json, package-lock.json and the chart. */
const OWN_VERSION = /(?<="name": "atelier",\s+"version": ")[^"]+|(?<=^(?:appV|v)ersion: )\S+/gm

/** A part of the long tests. */
export interface Part {
  readonly name: string
  /** Returns whether a change of this file is a reason to run the part. The file may have been deleted. */
  readonly isTouchedBy: (file: string) => boolean
  /** Returns a hash of the files that touch the part. A stored result holds while this hash stays the same. */
  readonly fingerprint: () => string
}

/** Returns all parts, in alphabetical order. */
export function partsIn(files: Files): readonly Part[] {
  return Object.entries(LONG_PARTS).map(([name, tested]) => {
    const folder = `test/long/${name}/`
    const isOfTool = OF_TOOLS.includes(name)
    const paths = [folder, ...tested, ...(isOfTool ? [] : IN_EVERY_PART)]
    const own = [...files.keys()].filter((file) => file.startsWith(folder))
    const used = usedBy(isOfTool ? [] : own, files)
    const isTouchedBy = (file: string) =>
      used.has(file) || paths.some((path) => file.startsWith(path))
    const counts = (file: string) =>
      isTouchedBy(file) || (ON_FINAL_CODE.includes(name) && !NOT_PRODUCT.test(file))
    return { name, isTouchedBy, fingerprint: () => fingerprintOf(files, counts) }
  })
}

/** Returns a hash of the files that count. It ignores Atelier's own version, because a release changes that last. */
export function fingerprintOf(files: Files, counts: (file: string) => boolean): string {
  const inputs = [...files]
    .filter(([file]) => counts(file))
    .map(([file, text]) => [file, text.replaceAll(OWN_VERSION, '')])
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex')
}

/** Returns whether a file is a document or one of its pictures. */
export function isDocument(file: string): boolean {
  return /^docs\/images\/|^(?!src\/|test\/).*\.md$/.test(file)
}

/** Returns the quick tests that may read documents: the folder of their checks, and the files elsewhere that name one. */
export function testsOfDocuments(files: Files): readonly string[] {
  const names = new Set([...files.keys()].filter(isDocument).map((file) => basename(file)))
  const namesOne = (file: string) =>
    (files.get(file)?.match(/[\w.-]+\.md\b/g) ?? []).some((name) => names.has(name))
  const readsOne = (test: string) => {
    const loaded = new Set([test])
    for (const file of loaded) {
      for (const other of importsOf(file, files.get(file) ?? '')) {
        if (NOT_PRODUCT.test(other)) loaded.add(other)
      }
    }
    return [...loaded].some(namesOne)
  }
  const others = [...files.keys()].filter((file) =>
    /^test\/(?!long\/|docs\/).*\.test\.ts$/.test(file),
  )
  return ['test/docs', ...others.filter(readsOne)]
}

/** Returns the fixtures, scripts and pages that these files import or name, directly or not. */
function usedBy(own: readonly string[], files: Files): ReadonlySet<string> {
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
