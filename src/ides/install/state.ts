import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { installCommand } from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { IdeStatus } from '../ide.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

const schema = z.object({
  state: z.enum(['installing', 'installed', 'failed']),
  step: z.string().nullable(),
  percent: z.number().nullable(),
  message: z.string().nullable(),
  mend: z.string().nullable(),
  /** When this state was written, in ISO 8601. A running installer writes it again and again. */
  time: z.string(),
})

/** The content of a family's state file, with which an installer informs other processes. */
export type InstallState = z.infer<typeof schema>

/** Reads the state file. Returns undefined if it is missing or invalid. */
export async function readInstallState(file: string): Promise<InstallState | undefined> {
  try {
    return schema.parse(JSON.parse(await readFile(file, 'utf8')))
  } catch {
    return undefined
  }
}

/** Replaces the state file atomically. */
export function writeInstallState(file: string, state: InstallState): void {
  replaceFile(file, `${JSON.stringify(state)}\n`, { mode: 0o644, isShared: true })
}

/** How often a running installer writes its state, in ms. */
export const HEARTBEAT_MS = 5000

/** The age from which a state no longer proves that its installer is running, in ms. A slow disk delays heartbeats. */
const EXPIRED_MS = 60_000

/**
 * Returns whether the installer that wrote this state is still running. Only the age of the state decides that, because
 * systemd hides the processes of root from the node.
 */
export function isInstalling({ state, time }: InstallState, now = Date.now()): boolean {
  return state === 'installing' && Math.abs(now - Date.parse(time)) < EXPIRED_MS
}

/** Describes the status of a missing IDE from the state file. */
export function describeInstallState(
  name: BuiltInIde,
  state: InstallState | undefined,
  now = Date.now(),
): Omit<IdeStatus, 'name' | 'title'> {
  const idle = { version: null, step: null, percent: null, mend: installCommand(name) }
  if (state === undefined || state.state === 'installed') {
    return { ...idle, state: 'missing', message: 'It is not installed.' }
  }
  if (state.state === 'failed') {
    return { ...idle, state: 'failed', message: state.message, mend: state.mend ?? idle.mend }
  }
  if (!isInstalling(state, now)) {
    return { ...idle, state: 'failed', message: 'Its installation was interrupted.' }
  }
  const { step, percent } = state
  return { state: 'installing', version: null, step, percent, message: null, mend: null }
}
