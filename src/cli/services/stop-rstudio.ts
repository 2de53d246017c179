import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { readGone } from '../../launcher/plugins/kit/process-files.ts'
import { listProcesses, readStat } from '../../launcher/plugins/kit/processes.ts'
import { isSaving, withReport } from '../../sessions/workspace-saves.ts'
import { sendSignal } from '../../system/send-signal.ts'

const CHECK_MS = 500
/** systemd forces a shutdown after 30 minutes, and the other sessions and jobs need their time too. */
const MAX_MS = 20 * 60_000

/**
 * Stops the sessions of RStudio in the cgroups of a systemd unit, and waits while their R makes progress with its save.
 * `unitCgroups` is /proc/self/cgroup of that unit. `onWait` gets the number of saves that still run.
 */
export async function stopRstudio(
  unitCgroups: string,
  onWait: (saves: number) => void,
): Promise<void> {
  const all = listProcesses().map((each) => ({ ...each, cgroups: read(each.pid, 'cgroup') }))
  const rs = all.filter(
    ({ command, cgroups }) => command === 'rsession' && isJobOf(unitCgroups, cgroups),
  )
  const jobs = new Set(rs.map(({ cgroups }) => cgroups))
  for (const { pid, cgroups } of all) if (jobs.has(cgroups)) sendSignal(pid, 'SIGTERM')
  const beganAt = performance.now()
  let saves = rs.map((r) => ({ ...r, save: { bytes: 0, beganAt, grewAt: beganAt } }))
  while (saves.length > 0 && performance.now() - beganAt < MAX_MS) {
    onWait(saves.length)
    await delay(CHECK_MS)
    const now = performance.now()
    saves = saves
      .map((r) => ({ ...r, save: withReport(r.save, writtenBytes(r.pid), now) ?? r.save }))
      .filter((r) => readStat(r.pid)?.startTime === r.startTime && isSaving(r.save, now))
  }
}

/** Returns whether a process is in the unit, and in a cgroup of its own job. Both arguments are as /proc/PID/cgroup. */
export function isJobOf(unitCgroups: string, cgroups: string): boolean {
  // Without version 2, systemd has a hierarchy of its own.
  const unit = /^0::\/.+$/m.exec(unitCgroups) ?? /^\d+:name=systemd:\/.+$/m.exec(unitCgroups)
  const isInside = cgroups.split('\n').some((line) => unit && `${line}/`.startsWith(`${unit[0]}/`))
  return isInside && cgroups.includes('/atelier-jobs-')
}

function writtenBytes(pid: number): number {
  return Number(/^wchar: (\d+)$/m.exec(read(pid, 'io'))?.[1] ?? 0)
}

function read(pid: number, file: string): string {
  return readGone(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? ''
}
