import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'

/** A program with its arguments. */
interface Program {
  readonly exe: string
  readonly args: readonly string[]
}

/**
 * Runs a command, and copies its output with tee(1) to the files in the first two arguments, if they are set. It runs
 * as the job's account, whose permissions apply to these files. tee ignores SIGTERM, so that it also copies the last
 * output of a stopped job.
 */
const WITH_COPIES = `
copy() {
  mkfifo -m 600 "$1" || exit 126
  (trap '' TERM; exec tee -- "$2" < "$1") &
}
out=$1 err=$2
shift 2
if [ -n "$err" ]; then
  copy "$ATELIER_DIRECTORY/.stderr" "$err" >&2
  exec 2> "$ATELIER_DIRECTORY/.stderr"
fi
if [ -n "$out" ]; then
  copy "$ATELIER_DIRECTORY/.stdout" "$out"
  exec > "$ATELIER_DIRECTORY/.stdout"
fi
exec "$@"
`

/**
 * Returns what a job runs: its exe with arguments, or a shell with its command. Throws a PluginError unless it has
 * exactly one of them.
 */
export function submittedProgram(
  job: Pick<SubmittedJob, 'exe' | 'command' | 'args' | 'stdoutFile' | 'stderrFile'>,
): Program {
  const { exe, command, args, stdoutFile, stderrFile } = job
  if ((exe === '') === (command === '')) {
    const what = exe === '' ? 'neither an exe nor a command' : 'both an exe and a command'
    throw new PluginError(PLUGIN_ERROR.invalidRequest, `The job has ${what}.`)
  }
  const program =
    exe === '' ? { exe: '/bin/sh', args: ['-c', command, 'sh', ...args] } : { exe, args }
  if (stdoutFile === '' && stderrFile === '') return program
  const copies = ['-c', WITH_COPIES, 'copy', stdoutFile, stderrFile]
  return { exe: '/bin/sh', args: [...copies, program.exe, ...program.args] }
}
