import { appsOnLocalPorts } from '../../../config/app-warnings.ts'
import { packageCommand } from '../../../system/package-manager.ts'
import { type Check, failed, ok, skipped, warning } from '../check.ts'

/** Checks that the Launcher can do what `launcher.private_ports` asks for. */
export const privatePorts: Check = {
  name: 'private-ports',
  area: 'sessions',
  looksAt: 'whether other accounts can reach the ports of apps',
  async run({ config, launcher }) {
    const scope = config.launcher.private_ports
    const apps = appsOnLocalPorts(config)
    if (scope === 'none') return skipped('launcher.private_ports is "none".')
    if (scope === 'apps' && apps.length === 0) return skipped('No app uses a port of this server.')
    const problem = await launcher.privatePortsProblem().catch(() => undefined)
    if (problem === undefined) return skipped('The Launcher does not answer.')
    const ports = `the ports of ${scope === 'all' ? 'sessions and jobs' : apps.join(', ')}`
    if (problem === null) return ok(`The Launcher closes ${ports} to other accounts.`)
    return (scope === 'all' ? failed : warning)(
      `The Launcher cannot close ${ports} to other accounts. ${problem}`,
      `Run the Launcher as root (a container also needs the capability NET_ADMIN), and install nft: ${packageCommand(['nftables'])}`,
    )
  },
}
