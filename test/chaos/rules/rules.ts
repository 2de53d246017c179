import { eventsOf, type History } from '../history.ts'
import { LAB_RULES } from '../lab/rules/rules.ts'
import { checkAgreement } from './agreement.ts'
import { checkAnswers } from './answers.ts'
import { checkChanges } from './changes.ts'
import type { Finding } from './facts.ts'
import { checkJobs } from './jobs.ts'
import { checkPipelines } from './pipelines.ts'
import { checkSessions } from './sessions.ts'
import { checkStarts } from './starts.ts'

/** The promises of docs/how-it-works/failures.md, each as a pure function of a history. */
export const RULES = {
  sessions: checkSessions,
  starts: checkStarts,
  answers: checkAnswers,
  jobs: checkJobs,
  pipelines: checkPipelines,
  changes: checkChanges,
  agreement: checkAgreement,
} as const

export type RuleName = keyof typeof RULES

export type RuleFinding = Finding & { readonly rule: string }

/** Returns the findings of the rules of a history's scenario, oldest first. Each rule reports a subject once. */
export function check(history: History): readonly RuleFinding[] {
  return Object.entries(eventsOf(history, 'run')[0]?.isLab ? LAB_RULES : RULES)
    .flatMap(([rule, find]) => firstOfEach(find(history)).map((finding) => ({ rule, ...finding })))
    .toSorted((a, b) => a.at - b.at)
}

function firstOfEach(findings: readonly Finding[]): readonly Finding[] {
  const firsts = new Map<string, Finding>()
  for (const finding of findings.toSorted((a, b) => a.at - b.at)) {
    if (!firsts.has(finding.subject)) firsts.set(finding.subject, finding)
  }
  return [...firsts.values()]
}
