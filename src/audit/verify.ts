import type { Anchor, AuditEntry } from './audit-entry.ts'
import { prunedThrough } from './audit-store.ts'
import { type ChainKey, isGenuine } from './chain.ts'

/** How far from its place a moved entry is recognised. Farther away, it counts as changed. */
const OFFSETS = Array.from({ length: 20 }, (_, index) => [index + 1, -index - 1]).flat()

const SENTENCES = {
  changed: 'changed or inserted: no node wrote this content',
  moved: 'moved: a node wrote this content at another place',
  removed: 'removed',
  unlinked: 'replaced: the hash of the entry before it differs',
  'other-key': 'written with another cluster key; to check that part, add --key-file',
  cut: 'a node reports here that the end of the log was removed, or a backup was restored',
  anchor: 'removed or replaced: its hash differs from the one that was kept outside the database',
} as const

/** A fault of the entries `from` to `to`. */
export interface Problem {
  readonly kind: keyof typeof SENTENCES
  readonly from: number
  to: number
}

export interface Verdict {
  readonly checked: number
  readonly last: Anchor | null
  readonly problems: readonly Problem[]
  /** The entries that report a restore, with the time of its backup. They explain problems, but excuse none. */
  readonly restores: readonly Restore[]
}

interface Restore {
  readonly number: number
  readonly madeAt: string
}

/**
 * Checks the entries after number `after`, which must come in order. `anchors` are entries that the
 * chain is known to have had. They reveal a removed end, which the chain itself cannot.
 */
export async function verifyChain(
  entries: AsyncIterable<AuditEntry>,
  { keys, anchors = [], after = 0 }: VerifyOptions,
): Promise<Verdict> {
  const problems: Problem[] = []
  const report = (kind: Problem['kind'], from: number, to = from) => {
    const latest = problems.at(-1)
    if (latest?.kind === kind && latest.to === from - 1) latest.to = to
    else problems.push({ kind, from, to })
  }
  const restores: Restore[] = []
  let unseen = anchors
  let before = { number: after, hash: '', isSound: false }
  let [checked, pruned] = [0, 0]
  for await (const entry of entries) {
    const { number, hash } = entry
    const follows = number === before.number + 1
    if (!follows) report('removed', before.number + 1, number - 1)
    const fault = faultOf(entry, keys)
    if (fault !== undefined) report(fault, number)
    else if (follows && before.isSound && entry.previous !== before.hash) report('unlinked', number)
    else if (entry.action === 'audit.cut' && entry.node !== null) report('cut', number)
    if (fault === undefined) pruned = Math.max(pruned, prunedThrough(entry))
    if (fault === undefined) restores.push(...restoreOf(entry))
    unseen = unseen.filter((anchor) => anchor.number !== number || anchor.hash !== hash)
    before = { number, hash, isSound: fault === undefined }
    checked += 1
  }
  for (const { number } of unseen) {
    if (number > before.number) report('removed', before.number + 1, number)
    else if (number > Math.max(after, pruned)) report('anchor', number)
  }
  return {
    checked,
    last: checked === 0 ? null : { number: before.number, hash: before.hash },
    problems: problems.flatMap((problem) => withoutPruned(problem, pruned)),
    restores,
  }
}

interface VerifyOptions {
  readonly keys: readonly ChainKey[]
  readonly anchors?: readonly Anchor[]
  readonly after?: number
}

export function problemSentence({ kind, from, to }: Problem): string {
  return `${from === to ? `Entry ${from}` : `Entries ${from} to ${to}`}: ${SENTENCES[kind]}.`
}

export function restoreSentence({ number, madeAt }: Restore): string {
  return `Entry ${number}: the backup of ${madeAt} was restored.`
}

function restoreOf({ number, action, details }: AuditEntry): readonly Restore[] {
  const madeAt = new Date(String(details.madeAt))
  const isRestore = action === 'admin.command' && details.command === 'restore'
  return isRestore && !Number.isNaN(madeAt.getTime())
    ? [{ number, madeAt: madeAt.toISOString() }]
    : []
}

function faultOf(entry: AuditEntry, keys: readonly ChainKey[]): Problem['kind'] | undefined {
  const key = keys.find(({ fingerprint }) => fingerprint === entry.key)
  if (key === undefined) return 'other-key'
  if (isGenuine(entry, key)) return undefined
  const fitsAt = (offset: number) => isGenuine({ ...entry, number: entry.number + offset }, key)
  return OFFSETS.some(fitsAt) ? 'moved' : 'changed'
}

function withoutPruned(problem: Problem, pruned: number): readonly Problem[] {
  if (problem.kind !== 'removed') return [problem]
  return problem.to <= pruned ? [] : [{ ...problem, from: Math.max(problem.from, pruned + 1) }]
}
