import { appsOnLocalPorts } from '../../../config/app-warnings.ts'
import { packageCommand } from '../../../system/package-manager.ts'
import { type Check, failed, ok, skipped, warning } from '../check.ts'
import { clustersOfType } from '../../../config/launcher-clusters.ts'
import { portScope } from '../../../config/port-scope.ts'
import { isMultiUser } from '../../../config/session-users.ts'

const OPEN_PORTS = warning(
  "Each account can connect to the ports of other users' programs. Some need no password, such as that of jupyter-ai.",
  'Install nftables, and remove launcher.private_ports from the configuration.',
)

const CHOICE = 'To accept open ports, set launcher.private_ports = "apps". To close them, run'

/** Checks that a shared server closes the ports of its users, and that the Launcher can do what `launcher.private_ports` asks for. */
export const privatePorts: Check = {
  name: 'private-ports',
  area: 'sessions',
  looksAt: 'whether other accounts can reach the ports of sessions and apps',
  async run({ config, launcher }) {
    const scope = portScope(config)
    const apps = appsOnLocalPorts(config)
    const hasLocal = clustersOfType(config, 'local').length > 0
    if (!hasLocal && config.launcher.private_ports !== 'all')
      return skipped('No session runs on this server.')
    const isOpen = scope !== 'all' && isMultiUser(config)
    const open = isOpen ? OPEN_PORTS : undefined
    if (scope === 'none') return open ?? skipped('launcher.private_ports is "none".')
    if (scope === 'apps' && apps.length === 0)
      return open ?? skipped('No app uses a port of this server.')
    const problem = await launcher.privatePortsProblem().catch(() => undefined)
    if (problem === undefined) return skipped('The Launcher does not answer.')
    const ports = `the ports of ${scope === 'all' ? 'sessions and jobs' : apps.join(', ')}`
    if (problem === null) return open ?? ok(`The Launcher closes ${ports} to other accounts.`)
    return (scope === 'all' ? failed : warning)(
      `The Launcher cannot close ${ports} to other accounts. ${problem}`,
      `${scope === 'all' ? CHOICE : 'Run'} the Launcher as root (a container also needs the capability NET_ADMIN), and install nft: ${packageCommand(['nftables'])}`,
    )
  },
}
