import { z } from 'zod'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, skipped, type Check } from '../check.ts'

const ANSWER_MS = 10_000

const readyBody = z.record(z.string(), z.string())

/** Checks that the node answers and reaches its database and Launcher. */
export const nodeAnswers: Check = {
  name: 'node-answers',
  area: 'sessions',
  looksAt: 'whether the node of this server answers',
  dependsOn: ['database', 'launcher'],
  async run({ address, life }) {
    const state = await life()
    if (state === 'new') return skipped('Atelier has never run here.')
    if (state === 'stopped') {
      const finding = failed(
        `The node does not answer at ${address}.`,
        `Start it with "systemctl start atelier" (or "${ownCommand('start')}"). To see why it stopped, run: journalctl -u atelier -n 50`,
      )
      // A node keeps running without its database and its Launcher.
      return { ...finding, dependsOn: [] }
    }
    const signal = AbortSignal.timeout(ANSWER_MS)
    const answer = await fetch(new URL('/ready', address), { signal }).catch(() => undefined)
    if (answer === undefined) {
      return failed(
        `The node runs, but did not answer ${address}/ready within ${ANSWER_MS / 1000} s.`,
        'See the checks of the database above, and the log of the node: journalctl -u atelier -n 50',
      )
    }
    const { status, starts: _, ...parts } = readyBody.parse(await answer.json())
    if (status === 'ok') return ok(`The node answers at ${address} and can start sessions.`)
    const missing = Object.keys(parts).filter((part) => parts[part] !== 'ok')
    if (missing.length === 0) {
      const finding = failed(
        'The node answers, but its server cannot start sessions.',
        `For the reason, run: ${ownCommand('doctor --only node-health')}`,
      )
      return { ...finding, dependsOn: ['node-health', 'home-marker', 'disk'] }
    }
    return failed(
      `The node is running, but cannot reach its ${missing.join(' and its ')}.`,
      missing.includes('launcher')
        ? 'Start the Launcher: systemctl start atelier-launcher'
        : 'See the checks of the database above, and the log of the node: journalctl -u atelier -n 50',
    )
  },
}
