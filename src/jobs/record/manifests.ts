// Reads what note-manifest.sh has written. The user's programs can write these files too, so all of it is only for display.
import type { Language } from '../../environments/language-version.ts'

const MAX_NAMED = 10

export interface GitState {
  readonly commit: string
  /** True if tracked files differed from the commit, or if it lacks the job's own file. */
  readonly hasChanges: boolean
}

/** What a job has run. A field is missing if it is unknown. */
export interface WhatRan {
  /** Names the submitted text. */
  readonly text?: string | undefined
  readonly code?: {
    readonly git?: GitState
    /** A checksum of the uncommitted code in the repository; empty without any. */
    readonly edits: string
    /** The checksums of the code beside the job's file, by name. */
    readonly files: ReadonlyMap<string, string>
  }
  /** The versions of the packages, by name. */
  readonly python?: ReadonlyMap<string, string>
  readonly r?: ReadonlyMap<string, string>
}

export type ManifestKind = 'code' | Language

/** Returns the digests of the manifests in a day's record, by job and kind. */
export function parseDigests(
  record: string,
): ReadonlyMap<string, ReadonlyMap<ManifestKind, string>> {
  const jobs = new Map<string, Map<ManifestKind, string>>()
  for (const [, id = '', kind, digest = ''] of record.matchAll(
    /^(\w+) manifest (code|python|r) (\d+-\d+)$/gm,
  ))
    jobs.set(id, (jobs.get(id) ?? new Map()).set(kind, digest))
  return jobs
}

export function parseManifest(kind: ManifestKind, text: string): WhatRan {
  if (kind === 'python')
    return { python: firstMatches(text, /^([\w.]+)-([\w.+!]+?)(?:-py[\d.]+)?\.\w+-info$/gm) }
  if (kind === 'r')
    return { r: firstMatches(text, /^\.\/([\w.]+)\/DESCRIPTION:Version: *([\w.-]+)/gm) }
  const [, commit, state] = /^git ([0-9a-f]{40,64}) (\w+)$/m.exec(text) ?? []
  const sums = [...text.matchAll(/^(\d+ \d+) \.\/(\P{Cc}{1,255})$/gmu)]
  return {
    code: {
      ...(commit && { git: { commit, hasChanges: state === 'changed' } }),
      edits: /^edits (.*)$/m.exec(text)?.[1] ?? '',
      files: new Map(sums.map(([, sum = '', name = '']) => [name, sum])),
    },
  }
}

/** Returns sentences about what differs between two runs, as far as both are known. */
export function describeChanges(before: WhatRan, after: WhatRan): readonly string[] {
  const isOtherText = before.text && after.text && before.text !== after.text
  return [
    ...(isOtherText ? ['The submitted file differs.'] : []),
    ...(before.code && after.code ? codeChanges(before.code, after.code) : []),
    ...packageChanges('Python', before.python, after.python),
    ...packageChanges('R', before.r, after.r),
  ]
}

/** Combines what is known of two runs without changes between them. */
export function mergeRuns(first: WhatRan, second: WhatRan): WhatRan {
  const files = new Map([...(second.code?.files ?? []), ...(first.code?.files ?? [])])
  const merged = { ...second, ...first }
  return { ...merged, ...(merged.code && { code: { ...merged.code, files } }) }
}

export function shortCommit({ commit }: Pick<GitState, 'commit'>): string {
  return commit.slice(0, 10)
}

function codeChanges(
  before: NonNullable<WhatRan['code']>,
  after: NonNullable<WhatRan['code']>,
): readonly string[] {
  // A file that only one of them has is no code that both have run.
  const files = changedKeys(before.files, after.files).filter(
    (name) => before.files.has(name) && after.files.has(name),
  )
  const sentences = files.length === 0 ? [] : [`Code beside its file differs: ${listed(files)}.`]
  if (!before.git || !after.git) return sentences
  if (before.git.commit !== after.git.commit)
    return [
      `The commit is ${shortCommit(after.git)} instead of ${shortCommit(before.git)}.`,
      ...sentences,
    ]
  return before.edits === after.edits
    ? sentences
    : ['The uncommitted code in its repository differs.', ...sentences]
}

function packageChanges(
  title: string,
  before: WhatRan['r'],
  after: WhatRan['r'],
): readonly string[] {
  if (!before || !after) return []
  const changes = changedKeys(before, after).map(
    (name) => `${name} ${before.get(name) ?? 'none'} → ${after.get(name) ?? 'none'}`,
  )
  return changes.length === 0 ? [] : [`${title} packages differ: ${listed(changes)}.`]
}

function changedKeys(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): readonly string[] {
  const names = new Set([...before.keys(), ...after.keys()])
  return [...names].filter((name) => before.get(name) !== after.get(name)).toSorted()
}

function listed(items: readonly string[]): string {
  const more = items.length > MAX_NAMED ? ` and ${items.length - MAX_NAMED} more` : ''
  return items.slice(0, MAX_NAMED).join(', ') + more
}

/** The first library that has a package hides it in the others. */
function firstMatches(text: string, pattern: RegExp): ReadonlyMap<string, string> {
  const matches = [...text.matchAll(pattern)].toReversed()
  return new Map(matches.map(([, name = '', version = '']) => [name, version]))
}
