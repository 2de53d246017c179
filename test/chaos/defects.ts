import { readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type FaultKind, SERVERS, type Storm } from './plan.ts'
import type { RuleName } from './rules/rules.ts'

/** A mistake that a developer could make, as a replacement in the built program. */
export interface Defect {
  readonly text: string
  /** The bundler may rename local variables. */
  readonly correct: RegExp
  readonly wrong: string
  /** What the rule says about it. */
  readonly finding: RegExp
}

export const EARLY_STEPS: Defect = {
  text: 'a step does not wait for its predecessors',
  correct: /async findObstacle\(.*\{$/m,
  wrong: '$& return;',
  finding: /before its sweep had succeeded/,
}

/** For each rule, a defect that it must find, and the faults that bring it to light. */
export const DEFECTS: Readonly<Record<RuleName, Defect & { readonly storm: Storm }>> = {
  sessions: {
    text: 'a restarted plugin kills the jobs that it should adopt',
    correct: /await Promise\.all\(\[this\.stdout\.recover.*/,
    wrong: 'await this.control("kill");',
    storm: onAllServers('kill-plugin'),
    finding: /Its IDE .* ended without a cause/,
  },
  starts: {
    text: 'a session whose start has failed tries no other node',
    correct: /if \(!isMovable\d*\)/,
    wrong: 'if (true)',
    storm: [{ kind: 'broken-ide', target: 'node-1', after: 0, lasts: 40_000 }],
    finding: /was healthy, it failed on node-1/,
  },
  answers: {
    text: 'a node does not check who owns a session',
    correct: /\?\.user !== visitor\d*\.user\)/,
    wrong: ' === undefined)',
    storm: onAllServers('drain'),
    finding: /got an answer from an IDE of/,
  },
  jobs: {
    text: 'a node that follows an output again does not skip what it has stored',
    correct: /(this\.#skip = \{ \.\.\.\w+), \.\.\.\w+/,
    wrong: '$1',
    storm: onAllServers('kill-launcher'),
    finding: /a repetition/,
  },
  pipelines: { ...EARLY_STEPS, storm: onAllServers('kill-launcher') },
  changes: {
    text: 'a node acknowledges a new name without storing it',
    correct: /(\("VERSION_CONFLICT"\);\s*\}\s*return) \{ name.*/,
    wrong: '$1 undefined;',
    storm: onAllServers('drain'),
    finding: /shows its name as/,
  },
  agreement: {
    text: 'a node keeps removed sessions in its memory unless it has removed them itself',
    correct: /^async function removeMissing\(.*\{$/m,
    wrong: '$& return;',
    storm: onAllServers('drain'),
    finding: /The nodes agreed/,
  },
}

/** Plants a defect in a copy of the program. Throws if the program has changed so that it does not fit. */
export async function plantDefect(program: string, { correct, wrong }: Defect): Promise<void> {
  const folder = dirname(program)
  let isPlanted = false
  for (const name of (await readdir(folder)).filter((file) => file.endsWith('.js'))) {
    const text = await readFile(join(folder, name), 'utf8')
    if (!correct.test(text)) continue
    await writeFile(join(folder, name), text.replace(correct, wrong))
    isPlanted = true
  }
  if (!isPlanted) throw new Error(`The program does not contain ${correct}. Adapt defects.ts.`)
}

function onAllServers(kind: FaultKind): Storm {
  return SERVERS.map((target, at) => ({ kind, target, after: 4000 * (at + 1), lasts: 1000 }))
}
