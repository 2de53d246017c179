import { dataPaths } from '../../../config.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, skipped, warning, type Check } from '../check.ts'

export const launcher: Check = {
  name: 'launcher',
  area: 'sessions',
  looksAt: 'the Launcher and its plugins',
  async run({ config, launcher: client, life, bringsAll }) {
    const status = await client.status().catch(() => undefined)
    if (status === undefined) {
      const state = await life()
      if (state === 'new') return skipped('Atelier has never run here.')
      const finding = failed(
        `The Launcher does not answer at ${dataPaths(config).launcherSocket}.`,
        `Start it with "systemctl start atelier-launcher" (or "${ownCommand('start')}"). To see its log, run: journalctl -u atelier-launcher -n 50`,
      )
      return { ...finding, dependsOn: bringsAll && state === 'stopped' ? ['node-answers'] : [] }
    }
    const sick = status.clusters.filter(({ state }) => state !== 'Available')
    const names = status.clusters.map(({ name }) => name).join(', ')
    if (sick.length === 0) return ok(`The Launcher is running with these clusters: ${names}.`)
    const says = sick.map(({ name, problem }) => `${name}: ${problem ?? 'it does not answer'}`)
    const mend = `To see the log of the Launcher, run: journalctl -u atelier-launcher -n 50. To test a plugin alone, run: ${ownCommand('plugin check')}`
    const all = `Unavailable: ${says.join('; ')}`
    return status.status === 'Red' ? failed(all, mend) : warning(all, mend)
  },
}
