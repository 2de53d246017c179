import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { invalidRequest } from '../../service/plugin-error.ts'
import { programText } from '../../../system/program-text.ts'

interface Program {
  readonly exe: string
  readonly args: readonly string[]
}

const WITH_COPIES = programText(new URL('copy-output.sh', import.meta.url))

/** Returns the exe of a job, or else a shell with its command. Both get the job's arguments. */
export function exeOrCommand({
  exe,
  command,
  args,
}: Pick<SubmittedJob, 'exe' | 'command' | 'args'>): Program {
  if (exe !== '') return { exe, args }
  const script = args.length > 0 ? `${command.trimEnd()} "$@"` : command
  return { exe: '/bin/sh', args: ['-c', script, 'sh', ...args] }
}

/**
 * Returns what a job runs, with copies of its output in the files that it names. Throws a PluginError unless the job has either
 * an exe or a command.
 */
export function submittedProgram(
  job: Pick<SubmittedJob, 'exe' | 'command' | 'args' | 'stdoutFile' | 'stderrFile'>,
): Program {
  const { exe, command, stdoutFile, stderrFile } = job
  if ((exe === '') === (command === '')) {
    const what = exe === '' ? 'neither an exe nor a command' : 'both an exe and a command'
    throw invalidRequest(`The job has ${what}.`)
  }
  const program = exeOrCommand(job)
  if (stdoutFile === '' && stderrFile === '') return program
  const copies = ['-c', WITH_COPIES, 'copy', stdoutFile, stderrFile]
  return { exe: '/bin/sh', args: [...copies, program.exe, ...program.args] }
}
