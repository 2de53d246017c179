import { AGENT_TAG } from '../../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import type { ScriptOptions } from '../batch-system.ts'
import { batchScript } from '../start/batch-script.ts'
import { submittedProgram } from '../submitted-program.ts'
import { permitOf } from './folder-state.ts'
import type { BatchRecord } from './record.ts'

/** Returns the script of one attempt to submit a job. Throws a PluginError for a job that the script cannot run as requested. */
export function scriptOf(
  { folder, home, attempt }: BatchRecord,
  request: SubmittedJob,
  options: ScriptOptions & { readonly umask: string; readonly idVariable: string | undefined },
): string {
  const program = options.program ?? plainProgram(request)
  // The agent measures its session itself.
  const isMeasured = !request.tags.includes(AGENT_TAG)
  const permit = permitOf(attempt)
  return batchScript(request, { ...options, folder, home, permit, program, isMeasured })
}

function plainProgram(request: SubmittedJob): string[] {
  if (request.container?.image || request.initContainers.length + request.mounts.length > 0) {
    const message = 'This Launcher cluster does not support containers and mounts.'
    throw new PluginError(PLUGIN_ERROR.notSupported, message)
  }
  // The batch system writes the files for the output.
  const { exe, args } = submittedProgram({ ...request, stdoutFile: '', stderrFile: '' })
  return [exe, ...args]
}
