import { OUTPUT_TYPES, type OutputType, REQUEST } from './protocol.ts'

/**
 * How a plugin reads `outputType` in requests. The protocol has numbers. Posit's Go SDK reads only the names that responses
 * have, and exits after a number.
 */
export type OutputForm = 'numbers' | 'names'

/** Returns the value of `outputType` in a request. */
export function outputTypeIn(form: OutputForm, type: OutputType): number | string {
  if (form === 'numbers') return OUTPUT_TYPES.indexOf(type)
  return type === 'both' ? 'mixed' : type
}

/** How to start, ask and end the processes of a plugin. */
interface Trial<Plugin> {
  start(): Promise<Plugin>
  /** Returns whether the plugin responds to this request, also if it responds with an error. */
  responds(plugin: Plugin, request: { readonly messageType: number }): Promise<boolean>
  kill(plugin: Plugin): Promise<void>
}

/**
 * Starts a plugin, and finds its form with a request for the output of an unknown job. This must happen before the plugin has
 * jobs, which it may forget when it exits. Throws what `start` throws.
 */
export async function startWithOutputForm<Plugin>(
  trial: Trial<Plugin>,
): Promise<{ readonly plugin: Plugin; readonly form: OutputForm }> {
  for (const form of ['numbers', 'names'] as const) {
    const plugin = await trial.start()
    if (await trial.responds(plugin, trialRequest(form))) return { plugin, form }
    await trial.kill(plugin)
  }
  return { plugin: await trial.start(), form: 'numbers' }
}

function trialRequest(form: OutputForm) {
  const job = { username: '*', requestUsername: '*', jobId: '0', encodedJobId: '0' }
  return {
    messageType: REQUEST.output,
    ...job,
    cancel: false,
    outputType: outputTypeIn(form, 'both'),
  }
}
