import { execa } from 'execa'
import { ownCommand } from '../../../system/own-command.ts'
import { type Check, type Finding, ok, skipped, warning } from '../check.ts'

const UNIT = 'rstudio-server.service'
/** The states of a unit that has processes, or that systemd is about to start again. */
const RUNNING = new Set(['active', 'activating', 'reloading'])

/** Checks that the service of RStudio Server's package is off. Each installation and upgrade of that package turns it on. */
export const rstudioService: Check = {
  name: 'rstudio-service',
  area: 'server',
  looksAt: "whether RStudio Server's own service is off",
  async run() {
    const [enabled, active] = await Promise.all([unitState('is-enabled'), unitState('is-active')])
    return judgeRStudioService({ enabled, active })
  },
}

/** Judges what `systemctl is-enabled` and `is-active` print. They print nothing without the unit or without systemd. */
export function judgeRStudioService(unit: { enabled: string; active: string }): Finding {
  const effect =
    "on port 8787 by default, and lets users in without Atelier's locks, limits and audit log"
  if (RUNNING.has(unit.active)) {
    return warning(
      `${UNIT} is running. It listens ${effect}.`,
      `Stopping it can end Atelier's RStudio sessions, so first empty this server with "${ownCommand('node drain NAME')}". Then run: systemctl disable --now ${UNIT}`,
    )
  }
  if (unit.enabled.startsWith('enabled')) {
    return warning(
      `${UNIT} is enabled. After the next boot it listens ${effect}.`,
      `Disable it: systemctl disable ${UNIT}`,
    )
  }
  if (unit.enabled === '' || unit.enabled === 'not-found') return skipped(`There is no ${UNIT}.`)
  return ok(`${UNIT} is ${unit.enabled} and not running.`)
}

async function unitState(question: string): Promise<string> {
  const options = { stdin: 'ignore', timeout: 20_000, reject: false } as const
  const { stdout, timedOut } = await execa('systemctl', [question, UNIT], options)
  if (timedOut) throw new Error(`"systemctl ${question} ${UNIT}" does not respond.`)
  return stdout ?? ''
}
