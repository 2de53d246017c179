import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Event, eventsOf, type History } from './history.ts'
import { labSummary } from './lab/summary.ts'
import { describeFault } from './plan.ts'
import { agreementOf } from './rules/agreement.ts'
import {
  calmsOf,
  faultsOf,
  idesOf,
  isAcknowledged,
  jobRunsOf,
  overlap,
  waitedIn,
} from './rules/facts.ts'
import type { RuleFinding } from './rules/rules.ts'

/** How far before a finding its cause is looked for, in ms. */
const BEFORE_MS = 60_000
const MAX_EXPLAINED = 8
const MAX_LINES = 25
const WIDTH = 400
const LOG_NOISE = /"(level|time|process|stack)":(\d+|"([^"\\]|\\.)*"),?/g

/** Describes a run, and explains its first findings with the history and the logs in `directory`. */
export function report(
  history: History,
  findings: readonly RuleFinding[],
  directory: string,
): string {
  const logs = findings.length === 0 ? [] : logsIn(directory)
  const explained = findings.flatMap((finding, at) => [
    `FINDING (${finding.rule}) at ${finding.at} ms, ${finding.subject}: ${finding.text}`,
    ...(at < MAX_EXPLAINED ? explain(finding, history, logs) : []),
  ])
  const verdict = `${findings.length} findings. History and logs: ${directory}`
  return `${[...explained, ...summary(history), verdict].join('\n')}\n`
}

function summary(history: History): readonly string[] {
  const [run] = eventsOf(history, 'run')
  const end = history.at(-1)?.at ?? 0
  const loads = eventsOf(history, 'load').map(({ average }) => average)
  const waited = waitedIn(history, { began: 0, ended: end })
  const crashes = eventsOf(history, 'crash').map(({ service, at }) => `${service} at ${at}`)
  return [
    `Seed ${run?.seed}, commit ${run?.commit}: ${faultsOf(history).length} injected faults in ${seconds(end)} s.`,
    ...(run?.isLab ? labSummary : clusterSummary)(history),
    `The load average was at most ${Math.max(0, ...loads).toFixed(1)}. The run waited ${seconds(waited)} s for a processor.`,
    ...(crashes.length > 0 ? [`Exited on their own: ${crashes.join(', ')}.`] : []),
  ]
}

function clusterSummary(history: History): readonly string[] {
  const changes = eventsOf(history, 'change')
  const uses = eventsOf(history, 'use')
  const agreements = calmsOf(history).map((calm) => {
    const began = agreementOf(calm)?.began
    return began === undefined ? 'never' : seconds(began - calm.began)
  })
  return [
    `${idesOf(history).length} IDEs and ${jobRunsOf(history).length} jobs ran. ${changes.filter(isAcknowledged).length} of ${changes.length} changes were acknowledged, and IDEs gave ${uses.filter(({ answer }) => answer).length} answers.`,
    `Seconds from each calm to agreement: ${agreements.join(', ')}.`,
  ]
}

function explain({ at, subject }: RuleFinding, history: History, logs: readonly Line[]): string[] {
  const span = { began: at - BEFORE_MS, ended: at }
  const faults = faultsOf(history)
    .filter((fault) => overlap(fault, span))
    .map((fault) => `${fault.began} to ${fault.ended} ${describeFault(fault)}`)
  // Logs name a job by its id.
  const id =
    eventsOf(history, 'job-read').find(({ mark, job }) => mark === subject && job)?.job?.id ??
    eventsOf(history, 'job-ended').find(({ program }) => program === subject)?.id
  const names = new RegExp(`"(${[subject, id ?? subject].map(escaped).join('|')})"`)
  const pids = [...idesOf(history), ...jobRunsOf(history)]
    .filter((each) => names.test(JSON.stringify(each)))
    .map(({ pid }) => pid)
  const events = history
    .filter(({ type }) => type !== 'use' && type !== 'view' && type !== 'records')
    .filter((event) => ('pid' in event ? pids.includes(event.pid) : names.test(lineOf(event))))
    .map((event) => ({ at: event.at, text: lineOf(event) }))
  const until = (lines: readonly Line[]) =>
    lines
      .filter((line) => line.at <= at + 2000)
      .slice(-MAX_LINES)
      .map(({ text }) => `    ${text.slice(0, WIDTH)}`)
  return [
    `  Faults in the minute before, in which the run waited ${seconds(waitedIn(history, span))} s for a processor:`,
    ...faults.map((fault) => `    ${fault}`),
    '  History:',
    ...until(events),
    '  Logs:',
    ...until(logs.filter(({ text }) => names.test(text))),
  ]
}

interface Line {
  readonly at: number
  readonly text: string
}

function lineOf({ at, type, ...facts }: Event): string {
  const short = (key: string, value: unknown) => (key === 'output' ? String(value).length : value)
  return `${at} ${type} ${JSON.stringify(facts, short)}`
}

function logsIn(directory: string): readonly Line[] {
  return readdirSync(directory)
    .filter((file) => file.endsWith('.log'))
    .flatMap((file) =>
      readFileSync(join(directory, file), 'utf8')
        .split('\n')
        .map((line) => ({ at: Number.parseInt(line, 10), text: line.replace(' ', ` ${file} `) })),
    )
    .filter(({ at, text }) => !Number.isNaN(at) && !text.includes('"audit":'))
    .map(({ at, text }) => ({ at, text: text.replaceAll(LOG_NOISE, '') }))
    .toSorted((a, b) => a.at - b.at)
}

function escaped(text: string): string {
  return text.replaceAll(/[^\w-]/g, '.')
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1)
}
