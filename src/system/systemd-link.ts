import type { NotifySystemd } from './linux/notify-systemd.ts'

/** How often to send the status if systemd has no watchdog for this process, in ms. */
const TELL_EVERY_MS = 10_000
/** The number of heartbeats within systemd's watchdog timeout. */
const SIGNS_OF_LIFE = 4

/** Sends the state of this process to systemd, which shows it in `systemctl status` and acts on it. */
interface SystemdLink {
  /** Sends what the process is doing. A slow start can ask for more time than its unit allows. */
  notifyStatus(status: string, options?: { readonly atMostMs: number }): void
  /**
   * Reports that the process is ready. From then on, it sends the result of `status` regularly as a heartbeat. If the
   * event loop hangs, the heartbeats stop, and systemd restarts a unit with WatchdogSec=.
   */
  ready(status: () => string): void
  /** Reports that the process is stopping. */
  stopping(): void
}

/**
 * Returns the link for the process `pid` with this environment. It does nothing unless a unit with Type=notify started
 * the process; only then it calls `notifier`.
 */
export function systemdLink(
  environment: Readonly<Record<string, string | undefined>>,
  pid: number,
  notifier: () => NotifySystemd,
): SystemdLink {
  const { NOTIFY_SOCKET } = environment
  const notify = NOTIFY_SOCKET ? notifier() : () => undefined
  let timer: NodeJS.Timeout | undefined
  return {
    notifyStatus(status, { atMostMs } = { atMostMs: 0 }) {
      const more = atMostMs === 0 ? '' : `EXTEND_TIMEOUT_USEC=${atMostMs * 1000}\n`
      notify(`${more}${statusLine(status)}`)
    },
    ready(status) {
      notify(`READY=1\n${statusLine(status())}`)
      const tell = () => notify(`WATCHDOG=1\n${statusLine(status())}`)
      timer = setInterval(tell, signInterval(environment, pid)).unref()
    },
    stopping() {
      clearInterval(timer)
      notify(
        `STOPPING=1\n${statusLine('Stopping: finishing open requests. Sessions keep running.')}`,
      )
    },
  }
}

/** Returns the time between two heartbeats in ms; see sd_watchdog_enabled(3). */
export function signInterval(
  { WATCHDOG_USEC, WATCHDOG_PID }: Readonly<Record<string, string | undefined>>,
  pid: number,
): number {
  const limit = Number(WATCHDOG_USEC) / 1000
  const isOurs = WATCHDOG_PID === undefined || Number(WATCHDOG_PID) === pid
  return isOurs && limit > 0 ? Math.min(TELL_EVERY_MS, limit / SIGNS_OF_LIFE) : TELL_EVERY_MS
}

// systemd reads one variable per line.
function statusLine(status: string): string {
  return `STATUS=${status.replaceAll('\n', ' ')}`
}
