import { portScope } from '../../config/port-scope.ts'
import { NODE_PORT, PATHS } from '../paths.ts'
import { hasNodeRun } from '../site.ts'
import { hasBegun, run, type Step, type StepContext } from '../step.ts'

export const UNITS = ['atelier-launcher.service', 'atelier.socket', 'atelier.service']
const CAP_NET_ADMIN = 1n << 12n

/** Starts Atelier, or restarts it with the new settings. Sessions keep running. */
export function servicesStep(context: StepContext): Step {
  const { config, server } = context
  return {
    name: 'services',
    title: 'The services',
    follows: ['secrets', 'authority', 'configuration', 'cluster'],
    plan() {
      const isFirstStart = !hasBegun(context, 'services') && !hasNodeRun(server, config)
      const holder = isFirstStart ? server.listener(NODE_PORT) : undefined
      const status = server.read('/proc/self/status')?.toString() ?? ''
      const [, capabilities = 'ffff'] = /^CapEff:\s*(\w+)/m.exec(status) ?? []
      return {
        conflicts: [
          holder !== undefined &&
            `Port ${NODE_PORT} is used by ${holder}, but the node needs it. Stop that program. RStudio Server has this port by default.`,
          isFirstStart &&
            config.server.port !== NODE_PORT &&
            `Setup needs the default of server.port. Change the port afterwards.`,
          portScope(config) === 'all' &&
            (BigInt(`0x${capabilities}`) & CAP_NET_ADMIN) === 0n &&
            'Private ports need the capability NET_ADMIN. Give it to this container. To do without them, set launcher.private_ports = "apps" in a file, and add --settings FILE.',
        ],
        actions: [
          server.stat(PATHS.replacedBy) && run('rm', PATHS.replacedBy),
          run('systemctl', 'daemon-reload'),
          run('systemctl', 'enable', ...UNITS),
          {
            ...run('systemctl', 'restart', ...UNITS),
            advice: 'To see the reason, run: journalctl -u atelier -u atelier-launcher',
          },
        ],
      }
    },
  }
}
