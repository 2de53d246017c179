import { execa } from 'execa'
import type { Config } from '../../../config.ts'
import { needsInstallation } from '../../../ides/ide.ts'
import { configuredIdes, hasOtherHosts, type Ides } from '../../../ides/ides.ts'
import { defaultRIn, installCommand, whyBroken } from '../../../ides/install/installed.ts'
import { newestRIn, problemWithR } from '../../../ides/rstudio/usable-r.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { failed, ok, warning, type Check } from '../check.ts'

const list = new Intl.ListFormat('en')

/** Checks which IDEs are installed. Other checks start them. */
export const ides: Check = {
  name: 'ides',
  area: 'server',
  looksAt: 'which IDEs are installed',
  async run({ config, log, bringsAll, life }) {
    const { install } = config.ides
    const found = configuredIdes(config, log)
    const all = await found.list()
    const why = await whyBroken(found.jupyterBuild)
    if (why !== undefined) {
      // With other hosts, sessions may have another Python than this server.
      return (hasOtherHosts(config) ? warning : failed)(
        `Jupyter cannot run on this server. ${why}`,
        `Build it again: ${installCommand('jupyterlab')}`,
      )
    }
    const there = all.filter(({ state }) => state === 'installed')
    const says = there.map(({ title, version }) => (version ? `${title} ${version}` : title))
    const missed = all.filter(needsInstallation)
    if (missed.length === 0) {
      return (await rstudioFinding(found, config)) ?? ok(`Installed: ${list.format(says)}.`)
    }
    const missing = list.format(missed.map(({ title }) => title))
    if (bringsAll && install && (await life()) === 'new') {
      return ok(`"${ownCommand('start')}" will install ${missing}.`)
    }
    const mend = `Install the IDEs that you want: ${ownCommand(`ide install ${missed.map(({ name }) => name).join(' ')}`)}`
    if (there.length === 0) return failed(`No IDE is installed, so sessions cannot start.`, mend)
    return warning(`Installed: ${list.format(says)}. Not installed: ${missing}.`, mend)
  },
}

/** Reports an `ides.rserver` that does not work, or an R that was upgraded or removed after RStudio was installed. */
async function rstudioFinding(found: Ides, config: Config) {
  const status = (await found.list()).find(({ name }) => name === 'rstudio')
  if (config.ides.rserver !== undefined && status?.state === 'missing') {
    return warning(
      `RStudio is not available. ${status.message ?? ''}`,
      'Set ides.rserver to RStudio Server 2024.12 or newer, or remove the key to use the RStudio that Atelier installs.',
    )
  }
  const own = await found.ownRStudio()
  if (own === undefined) return undefined
  const options = { stdin: 'ignore', timeout: 20_000, reject: false } as const
  const { stdout } = await execa(defaultRIn(own.build), ['--version'], options)
  const version = /^R version (\S+)/m.exec(stdout ?? '')?.[1]
  const problem = problemWithR({ version: version ?? '' }, newestRIn(own.build))
  if (problem === undefined) return undefined
  return warning(
    `${problem}, but the R that it was installed with is ${version === undefined ? 'missing' : `now ${version}`}.`,
    `Install RStudio again, which also installs a suitable R: ${installCommand('rstudio')}`,
  )
}
