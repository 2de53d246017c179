import type { Probe } from '../../ide.ts'

/** Returns whether Jupyter holds output that no file can take, or null if it lacks the extension. */
export async function hasUnsavedOutput(probe: Probe, prefix: string, signal: AbortSignal) {
  const { status, body } = await probe(`${prefix}/api/atelier/stuck`, signal)
  return status === 404 ? null : body === 'true'
}
