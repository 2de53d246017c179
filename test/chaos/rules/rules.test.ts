import t from 'tap'
import type { Event, SeenRun, SeenSession } from '../history.ts'
import { calm, change, exit, fault, ide, job, MARK, session, use, view } from './events.ts'
import { outputOf } from './jobs.ts'
import { check, type RuleName } from './rules.ts'

/** A title, the events after the common beginning, and what the one finding says, if there is one. */
type Case = readonly [title: string, events: readonly (Event | Event[])[], finding?: RegExp]

const RUN: Event = { type: 'run', at: 0, seed: 1, commit: 'abc', maximumAges: { ada: 100_000 } }
const STARTED = [change(100, 'start', { status: 201 }), ide(200, 11), use(300, 11)]
const SUBMITTED = [change(100, 'submit', { target: MARK, lines: 20, status: 201 })]
const WHOLE = outputOf(MARK, 20)
const LINES = WHOLE.split(/(?<=\n)/)

const seen = (at: number, changes: Partial<SeenSession>): Event => ({
  type: 'seen',
  at,
  user: 'ada',
  session: session(changes),
})
const ran = (at: number, pid: number): Event[] => [
  { type: 'job-began', at, pid, server: 'node-1', mark: MARK },
  { type: 'job-done', at: at + 100, pid },
  exit(at + 200, pid),
]
const cutOff = (at: number) => ran(at, 21).filter(({ type }) => type !== 'job-done')
const read = (output: string, changes: Partial<SeenRun> = {}): Event => ({
  type: 'job-read',
  at: 9000,
  user: 'ada',
  mark: MARK,
  job: job(changes),
  output,
})
const unknownJob: Event = { type: 'job-read', at: 9000, user: 'ada', mark: MARK }
const successor = ide(2000, 12, { epoch: 2, server: 'node-2' })
const restart = change(1000, 'restart', { session: session({ startedAt: 'second run' }) })
const isolated = fault('isolation', 'node-1', 500, 9000, ['database'])
const noHome = { state: 'Failed', reason: 'Your home directory does not respond.' } as const
const renamed = change(1000, 'rename', { name: 'second', status: 200 })
const behind = (at: number) => view(at, {}, { sessions: [session({ version: 0 })] })

const UNANSWERED = [change(100, 'start', { target: '', status: 0 }), ide(200, 11)]
const repeated = change(20_000, 'start', { status: 201 })

// prettier-ignore
testRule('sessions', UNANSWERED, [
  ['its age counts from the first attempt', [repeated, exit(101_000, 11), seen(102_000, { state: 'Stopped' })]],
  ['it ends for no reason after a repeated start', [repeated, exit(30_000, 11)], /ended without a cause/],
])

// prettier-ignore
testRule('sessions', STARTED, [
  ['an IDE ends for no reason', [exit(5000, 11)], /ended without a cause/],
  ['its user stops it', [change(4000, 'stop'), exit(5000, 11)]],
  ['a stop without an answer takes effect', [change(4000, 'stop', { status: 0 }), exit(9000, 11)]],
  ['a refused stop takes effect', [change(4000, 'stop', { status: 404 }), exit(5000, 11)], /without a cause/],
  ['the stop comes after the end', [exit(5000, 11), change(6000, 'stop')], /without a cause/],
  ['an old stop ends the next run', [change(500, 'stop'), exit(600, 11), restart, successor, exit(5000, 12)], /pid 12/],
  ['its policy stops it', [exit(101_000, 11)]],
  ['its server is killed', [fault('kill-server', 'node-1', 4900, 8000), exit(5000, 11)]],
  ['another server is killed', [fault('kill-server', 'node-2', 4900, 8000), exit(5000, 11)], /without a cause/],
  ['a deadline stops it, and it starts again', [fault('deadline', 'node-1', 900, 8000), exit(1000, 11), successor]],
  ['another server has a deadline', [fault('deadline', 'node-2', 900, 8000), exit(1000, 11)], /without a cause/],
  ['a deadline was over before it began', [fault('deadline', 'node-1', 10, 20), change(30, 'undrain', { target: 'node-1' }), exit(1000, 11)], /without a cause/],
  ['only its node is killed', [fault('kill-node', 'node-1', 4900, 8000), exit(5000, 11)], /without a cause/],
  ['it is shown as Failed', [seen(5000, noHome)], /Failed without a cause/],
  ['it cannot start in a stalled home', [fault('stalled-home', 'ada', 50, 4000), seen(5000, noHome)]],
  ['a restart replaces it', [restart, successor, use(3000, 12), exit(5000, 11)]],
  ['it starts again without a request', [successor], /started again/],
  ['it answers after its successor', [restart, successor, use(3000, 12), use(4000, 11)], /served twice/],
  ['its WebSocket answers after its successor', [restart, successor, use(3000, 12), use(4000, 11, { opened: 500 })], /on a WebSocket/],
  ['its old WebSocket answers at a node without the database', [isolated, restart, successor, use(3000, 12), use(4000, 11, { opened: 500 })]],
  ['a new WebSocket answers there', [isolated, restart, successor, use(3000, 12), use(4000, 11, { opened: 3500 })], /on a WebSocket/],
  ['a slow answer arrives after one of its successor', [restart, successor, use(3000, 12), use(4000, 11, { began: 900 })]],
])

// prettier-ignore
testRule('answers', [...STARTED, ide(200, 12, { session: 's2', user: 'bob' })], [
  ['another session answers', [use(1000, 12)], /from the session s2/],
  ['a user reaches the session of another one', [use(1000, 11, { user: 'bob' })], /bob got an answer/],
  ['two answers are swapped', [use(1000, 11, { asked: 'b' })], /b got the answer to a/],
  ['the kernel reuses a pid', [exit(500, 12), ide(600, 12), use(1000, 12)]],
  ['a list has the session of another user', [seen(1000, { user: 'bob' })], /session of bob/],
  ['an output has a line of another job', [read(outputOf('job-bob-1', 1))], /line of job-bob-1/],
])

// prettier-ignore
testRule('jobs', SUBMITTED, [
  ['a job runs once', [ran(1000, 21), read(WHOLE)]],
  ['it runs twice', [ran(1000, 21), ran(2000, 22), read(WHOLE)], /ran 2 times/],
  ['it is Finished without a run', [read(WHOLE)], /never ran/],
  ['it fails without a run', [read('', { state: 'Failed', exitCode: null })], /Failed .* without a cause/],
  ['it runs again after a deadline', [fault('deadline', 'node-1', 1100, 5000), cutOff(1000), ran(6000, 22)], /ran 2 times/],
  ['its process is ended', [cutOff(1000)], /ended without a cause/],
  ['its server is killed', [cutOff(1000), fault('kill-server', 'node-1', 1100, 5000), read(WHOLE.slice(0, 100), { state: 'Killed' })]],
  ['its user stops it', [cutOff(1000), change(1100, 'stop-job', { target: MARK }), read('Terminated\n', { exitCode: 143 })]],
  ['a deadline stops it between the reads of its state and its output', [fault('deadline', 'node-1', 500, 5000), ran(1000, 21), read('Terminated\n', { state: 'Running', exitCode: null }), read('Terminated\n', { exitCode: 143, reason: 'Stopped for maintenance' })]],
  ['its output has a message although the deadline has not stopped it', [fault('deadline', 'node-1', 500, 5000), ran(1000, 21), read('Terminated\n', { state: 'Running', exitCode: null })], /other text/],
  ['its output lacks the end', [ran(1000, 21), read(LINES.slice(0, -1).join(''))], /only \d+ of \d+ bytes/],
  ['its output has a gap', [ran(1000, 21), read(LINES.toSpliced(3, 1).join(''))], /gap/],
  ['its output repeats a line', [ran(1000, 21), read(`${LINES[0]}${WHOLE}`)], /repetition/],
  ['it is still Pending at the end', [read('', { state: 'Pending' }), { type: 'leftovers', at: 9999, items: [] }], /stayed Pending/],
])

// prettier-ignore
testRule('changes', [...STARTED, ...SUBMITTED, calm(5000)], [
  ['all changes are there', [renamed, view(6000, { sessions: [session({ name: 'second' })] })]],
  ['a new name is missing', [renamed, view(6000)], /name as "first", but "second"/],
  ['a failover loses a new name', [renamed, fault('failover', 'database', 500, 2000), view(6000)]],
  ['a name from before a failover is missing', [renamed, fault('failover', 'database', 1500, 2000), view(6000)], /name as "first"/],
  ['a new name without an answer is missing', [change(1000, 'rename', { name: 'second', status: 503 }), view(6000)]],
  ['a stop is missing', [change(1000, 'stop'), view(6000)], /wish as "running"/],
  ['a stop misses the run that a failover has forgotten', [restart, fault('failover', 'database', 500, 2000), change(2500, 'stop'), view(6000)]],
  ['a restart is missing', [restart, view(6000)], /start as "first run"/],
  ['a session is missing', [exit(400, 11), view(6000, { sessions: [] })], /row as "absent"/],
  ['a failover loses a session that has ended', [fault('failover', 'database', 50, 2000), exit(400, 11), view(6000, { sessions: [] })]],
  ['a failover loses a session that runs', [fault('failover', 'database', 50, 2000), view(6000, { sessions: [] })], /It runs/],
  ['a revoked token works', [change(1000, 'revoke-token', { target: 't' }), view(6000, { tokens: { t: 200 } })], /token as "200"/],
  ['a drain is missing', [change(1000, 'drain', { target: 'node-1' }), view(6000)], /draining as "false"/],
  ['a job is missing', [unknownJob], /does not know it/],
  ['a failover loses a job that has not started', [fault('failover', 'database', 50, 2000), unknownJob]],
])

// prettier-ignore
testRule('agreement', [...STARTED, calm(5000)], [
  ['the nodes agree in time', [behind(6000), behind(14_000), view(16_000)]],
  ['they agree too late', [behind(6000), behind(15_500), view(17_000)], /agreed only after 12.0 s.*differ/],
  ['they waited for a processor meanwhile', [{ type: 'load', at: 7000, average: 9, waited: 900 }, behind(15_500), view(17_000)]],
  ['they agree that a session is Lost', [view(16_000, { sessions: [session({ state: 'Lost' })] })], /never.*Lost/],
  ['an open session does not answer', [view(16_000, {}, { answers: { s1: 502 } })], /answers 502/],
  ['a session stays Stopping', [view(6000, { sessions: [session({ state: 'Stopping' })] })], /stays Stopping/],
  ['the IDE of a stopped session runs', [view(6000, { sessions: [session({ state: 'Stopped' })] })], /pid 11.*left over/],
  ['a file remains', [{ type: 'leftovers', at: 9000, items: ['node-1: file x'] }], /left over/],
])

const homeless = fault('missing-homes', 'node-1', 50, 4000)
const unmounted = { state: 'Failed', reason: 'The home directories are not mounted.' } as const
const refusal = change(1000, 'start', { status: 503, error: 'NO_NODE' })

// prettier-ignore
testRule('starts', [change(100, 'start'), ...SUBMITTED, ...homeless], [
  ['a session fails on the only sick node', [seen(5000, unmounted)], /node-2 was healthy, it failed on node-1/],
  ['a job fails there', [read('', unmounted)], /it failed on node-1/],
  ['a start is refused', [refusal], /no node accepted it/],
  ['a second node is sick', [fault('broken-ide', 'node-2', 60, 4000), seen(5000, unmounted)]],
  ['the other nodes are closed', [fault('drain', 'node-2', 60, 70), fault('kill-server', 'node-3', 80, 4000), refusal]],
  ['the sick node is cut off', [fault('loss', 'node-1', 60, 4000), refusal]],
])

function testRule(rule: RuleName, beginning: readonly Event[], cases: readonly Case[]): void {
  for (const [title, events, finding] of cases) {
    t.test(`the rule of ${rule} ${finding ? 'fails' : 'holds'} if ${title}`, async (t) => {
      const history = [RUN, ...beginning, ...events.flat()].toSorted((a, b) => a.at - b.at)
      const texts = check(history).flatMap((each) => (each.rule === rule ? each.text : []))
      t.equal(texts.length, finding ? 1 : 0, texts.join('\n'))
      if (finding) t.match(texts[0], finding)
    })
  }
}
