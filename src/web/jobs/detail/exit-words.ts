import type { JobView } from '../../api/job-view.ts'

const SIGNALS: Readonly<Record<number, readonly [name: string, words: string]>> = {
  1: ['SIGHUP', 'terminal closed'],
  2: ['SIGINT', 'interrupted'],
  3: ['SIGQUIT', 'quit'],
  4: ['SIGILL', 'crashed: illegal instruction'],
  6: ['SIGABRT', 'aborted'],
  7: ['SIGBUS', 'crashed: bus error'],
  8: ['SIGFPE', 'crashed: arithmetic error, such as a division by zero'],
  9: ['SIGKILL', 'killed'],
  11: ['SIGSEGV', 'crashed: invalid memory access'],
  13: ['SIGPIPE', 'broken pipe'],
  14: ['SIGALRM', 'alarm timer expired'],
  15: ['SIGTERM', 'stopped'],
  24: ['SIGXCPU', 'CPU time limit exceeded'],
  25: ['SIGXFSZ', 'file size limit exceeded'],
}
const CODES: Readonly<Record<number, string>> = {
  0: 'success',
  1: 'error',
  2: 'error, often a wrong argument',
  126: 'file not executable',
  127: 'command not found',
}

/** Explains an exit code: `0: success`; null if there is none yet. The job's reason has the cause. */
export function exitWords(job: Pick<JobView, 'exitCode' | 'desired'>): string | null {
  const { exitCode } = job
  if (exitCode === null) return null
  const signal = SIGNALS[exitCode - 128]
  if (signal === undefined) return `${exitCode}: ${CODES[exitCode] ?? 'error'}`
  const [name, words] = signal
  const isStop = name === 'SIGTERM' || name === 'SIGKILL'
  if (isStop && job.desired !== 'running') return `${exitCode}: ${words} on request`
  return `${exitCode}: ${words} (${name})`
}
