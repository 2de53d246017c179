import { type Defect, EARLY_STEPS } from '../defects.ts'
import type { LAB_RULES } from './rules/rules.ts'

/** For each rule of the lab, a defect that it must find. They do not hide each other, so one run can have all. */
export const LAB_DEFECTS: Readonly<Record<keyof typeof LAB_RULES, Defect>> = {
  work: {
    text: '"Remove" deletes files for good',
    correct: /(forGood: boolean\d*\(\)\.default)\(false\)/,
    wrong: '$1(true)',
    finding: /records are missing/,
  },
  state: {
    text: 'a stop removes a session that has ended',
    correct: /(stopSessionRun, async \(\w+\) => \{\s+const (\w+) = await findReached\([^)]*\);)/,
    wrong: '$1 if ($2.state === "Stopped") await deps.sessions.removeSession($2.user, $2.id);',
    finding: /gone without a removal/,
  },
  results: {
    text: 'a secret loses the line break at its end',
    correct: /(toString\("base64"\)\] : \[name\d*, value\d*\.toString\(\))\]/,
    wrong: '$1.trim()]',
    finding: /ran with the secret/,
  },
  pipelines: EARLY_STEPS,
  service: {
    text: "a kernel can change the mode of its session's folder, which breaks SSH",
    correct: /FOR_A_GROUP = \d+/,
    wrong: 'FOR_A_GROUP = 0o2710',
    finding: /^useSsh of p\d+ failed/,
  },
  access: {
    text: 'the readers of a team can write',
    correct: /canWrite: role\d* !== "reader"/,
    wrong: 'canWrite: true',
    finding: /has "rw" instead of "r"/,
  },
  audience: {
    text: 'everybody can open a publication',
    correct: /if \(publication\d*\.user === user\d*\) return true;/,
    wrong: 'return true;',
    finding: /of the report of p\d+, instead of nothing/,
  },
  secrets: {
    text: 'nodes store the variables of jobs in clear text',
    correct: /this\.#deps\.box\.sealVariables\((\w+\.environment)\)/,
    wrong: '$1',
    finding: /secret.* is in the table jobs/,
  },
  leftovers: {
    text: 'the Launcher keeps the rules for private ports',
    correct: /const (owners\d*) = (uids\d*)\.filter/,
    wrong: 'const $1 = (globalThis.kept = [...new Set([...globalThis.kept ?? [], ...$2])]).filter',
    finding: /rules for private ports/,
  },
}
