import type { KubernetesApi } from './api.ts'
import { CONTAINER } from './pod-patch.ts'
import { programText } from '../../../system/program-text.ts'

const SCRIPT = programText(new URL('signal-pod.sh', import.meta.url))

/**
 * Sends a signal to the program of a pod. Returns false if that is impossible: the Launcher may lack the right, or the image
 * a shell.
 */
export async function signalPod(
  api: KubernetesApi,
  pod: string,
  signal: 'TERM' | 'KILL',
): Promise<boolean> {
  return api.execute(pod, CONTAINER, ['/bin/sh', '-c', SCRIPT, 'signal', signal])
}
