import { pairedVerdicts } from './paired-targets.ts'
import type { Result, Verdict } from './result.ts'

interface Target {
  readonly target: string
  readonly benchmark: string
  readonly unit: string
  readonly value: (result: Result) => number | undefined
  readonly holds: (value: number) => boolean
}

const TARGETS: readonly Target[] = [
  {
    target: 'first result in JupyterLab, first visit: at most 0.45 times the time of JupyterHub',
    benchmark: 'first-result',
    unit: 'x',
    value: figure('JupyterLab, first visit: time compared with jupyterhub'),
    holds: (value) => value <= 0.45,
  },
  {
    target: 'first result in JupyterLab, returning user: at most 0.45 times the time of JupyterHub',
    benchmark: 'first-result',
    unit: 'x',
    value: figure('JupyterLab, returning user: time compared with jupyterhub'),
    holds: (value) => value <= 0.45,
  },
  {
    target: 'download of the home page: at most 0.35 MB',
    benchmark: 'first-result',
    unit: 'MB',
    value: figure('home page: downloaded'),
    holds: (value) => value <= 0.35,
  },
  {
    target: 'download of JupyterLab, first visit: at most 3 MB',
    benchmark: 'first-result',
    unit: 'MB',
    value: figure('JupyterLab, first visit: downloaded'),
    holds: (value) => value <= 3,
  },
  {
    target: 'download of JupyterLab, returning user: at most 0.3 MB',
    benchmark: 'first-result',
    unit: 'MB',
    value: figure('JupyterLab, returning user: downloaded'),
    holds: (value) => value <= 0.3,
  },
  {
    target: 'routing: at 10,000 sessions at most 1.25 times the time of 10',
    benchmark: 'routing',
    unit: 'x',
    value: figure('10,000 sessions compared with 10'),
    holds: (value) => value <= 1.25,
  },
  {
    target: 'small requests through a session agent: at least 0.7 times the local rate',
    benchmark: 'agent-http',
    unit: 'x',
    value: figure('through an agent: rate'),
    holds: (value) => value >= 0.7,
  },
  {
    target: 'download through a session agent: at least 0.58 times the local rate',
    benchmark: 'agent-download',
    unit: 'x',
    value: figure('through an agent: rate'),
    holds: (value) => value >= 0.58,
  },
  {
    target: 'session agent: listens within 2 times the start of an empty Node program',
    benchmark: 'agent-process',
    unit: 'x',
    value: figure('start compared with an empty Node program'),
    holds: (value) => value <= 2,
  },
  {
    target:
      'session agent: at most 2 times the memory of an empty Node program, with 200 connections',
    benchmark: 'agent-process',
    unit: 'x',
    value: figure('memory with 200 connections compared with an empty Node program'),
    holds: (value) => value <= 2,
  },
  {
    target: 'start of a session on Slurm: at most 8 times that of the bare IDE',
    benchmark: 'slurm-start',
    unit: 'x',
    value: figure("a session without Slurm's own time, compared with the bare IDE"),
    holds: (value) => value <= 8,
  },
  {
    target: 'start of a job: at most 5 times that of a bare login shell',
    benchmark: 'job-start',
    unit: 'x',
    value: figure("the job's command compared with the bare one"),
    holds: (value) => value <= 5,
  },
  {
    target: 'jobs at once: every one starts',
    benchmark: 'jobs-at-once',
    unit: 'failed',
    value: figure('failed'),
    holds: (value) => value === 0,
  },
  {
    target: 'jobs at once: all Running within 5 times the time of bare commands',
    benchmark: 'jobs-at-once',
    unit: 'x',
    value: figure('the Launcher compared with bare commands'),
    holds: (value) => value <= 5,
  },
  {
    target: 'history: the first page of 10 times as many jobs takes at most 1.5 times as long',
    benchmark: 'jobs-history',
    unit: 'x',
    value: figure('the first page, 100,000 compared with 10,000'),
    holds: (value) => value <= 1.5,
  },
  {
    target:
      'history: no filter takes more than 2 times as long as Postgres needs to search all rows',
    benchmark: 'jobs-history',
    unit: 'x',
    value: figure('100,000 of each: the slowest route compared with a search of all rows'),
    holds: (value) => value <= 2,
  },
  {
    target: 'queue: a submission behind 10,000 jobs takes at most 1.3 times as long as behind 100',
    benchmark: 'long-queue',
    unit: 'x',
    value: figure('behind 10,000 compared with 100'),
    holds: (value) => value <= 1.3,
  },
  {
    target: 'queue: a sweep takes at most half of the time of an array of Slurm',
    benchmark: 'sweep',
    unit: 'x',
    value: figure('compared with an array of Slurm'),
    holds: (value) => value <= 0.5,
  },
  {
    target: 'gossip: no more false deaths than memberlist, at each size',
    benchmark: 'gossip',
    unit: 'deaths',
    value: figure('false deaths beyond those of memberlist, at the worst size'),
    holds: (value) => value <= 0,
  },
  {
    target:
      'gossip: all members see a death in at most 1.1 times the time of memberlist, at each size',
    benchmark: 'gossip',
    unit: 'x',
    value: figure('death seen by all compared with memberlist, at the worst size'),
    holds: (value) => value <= 1.1,
  },
  {
    target:
      'gossip: a member of the largest cluster needs at most 3 times the CPU time of one of the smallest',
    benchmark: 'gossip',
    unit: 'x',
    value: figure('CPU of a member, largest cluster compared with smallest'),
    holds: (value) => value <= 3,
  },
  {
    target: 'cost of a session: grows at most 1.3 times with 10 times the sessions',
    benchmark: 'load',
    unit: 'x',
    value: figure('largest growth of a cost'),
    holds: (value) => value <= 1.3,
  },
  ...['while sessions start', 'at rest'].map((when): Target => ({
    target: `starting getent and id, ${when}: below 2 % of a node's time`,
    benchmark: 'load',
    unit: '%',
    value: figure(`starting getent and id, ${when}`),
    holds: (value) => value < 2,
  })),
  {
    target: 'WebSockets: those of vanished browsers close, and no other breaks',
    benchmark: 'load',
    unit: 'wrong',
    value: figure('WebSockets that stayed open or broke'),
    holds: (value) => value === 0,
  },
  {
    target: 'after WebSockets and sessions: at most 1.2 times the heap of before',
    benchmark: 'load',
    unit: 'x',
    value: figure('heap afterwards'),
    holds: (value) => value <= 1.2,
  },
  {
    target: 'after WebSockets and sessions: at most 30 more descriptors in nine processes',
    benchmark: 'load',
    unit: 'more',
    value: figure('more descriptors afterwards'),
    holds: (value) => value <= 30,
  },
  {
    target: 'after WebSockets and sessions: at most twice the event-loop delay of before',
    benchmark: 'load',
    unit: 'x',
    value: figure('event-loop delay afterwards'),
    holds: (value) => value <= 2,
  },
  {
    target: 'a class that starts at once: all sessions answer within a minute',
    benchmark: 'load',
    unit: 's',
    value: figure('class started after'),
    holds: (value) => value <= 60,
  },
  {
    target: 'a lecture hall: no student gets an error',
    benchmark: 'lecture-hall',
    unit: 'errors',
    value: figure('errors'),
    holds: (value) => value === 0,
  },
  {
    target: 'a lecture hall: the time grows no faster than the class',
    benchmark: 'lecture-hall',
    unit: 'x',
    value: figure('growth of the time per student'),
    holds: (value) => value <= 1,
  },
  {
    target: 'a lecture hall: no request stays open for a minute',
    benchmark: 'lecture-hall',
    unit: 's',
    value: figure('longest request'),
    holds: (value) => value < 60,
  },
]

/** Compares the results with the targets that apply to them. */
export function verdicts(results: readonly Result[]): readonly Verdict[] {
  const fixed = TARGETS.flatMap(({ target, benchmark, unit, value, holds }) => {
    const result = results.find((each) => each.benchmark === benchmark)
    if (result === undefined) return []
    const found = value(result)
    return [{ target, unit, value: found, holds: found === undefined ? undefined : holds(found) }]
  })
  return [
    ...fixed,
    ...results.flatMap((result) => [...pairedVerdicts(result), ...(result.verdicts ?? [])]),
  ]
}

function figure(name: string): Target['value'] {
  return (result) => result.figures.find((each) => each.name === name)?.value
}
