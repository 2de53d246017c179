import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import { programText } from '../../../system/program-text.ts'

/** A program with its arguments. */
interface Program {
  readonly exe: string
  readonly args: readonly string[]
}

const WITH_COPIES = programText(new URL('copy-output.sh', import.meta.url))

/**
 * Returns what a job runs: its exe or a shell with its command, each with the arguments. Throws a PluginError unless it has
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
  const script = args.length > 0 ? `${command.trimEnd()} "$@"` : command
  const program =
    exe === '' ? { exe: '/bin/sh', args: ['-c', script, 'sh', ...args] } : { exe, args }
  if (stdoutFile === '' && stderrFile === '') return program
  const copies = ['-c', WITH_COPIES, 'copy', stdoutFile, stderrFile]
  return { exe: '/bin/sh', args: [...copies, program.exe, ...program.args] }
}
