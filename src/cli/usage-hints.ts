import type { Command } from 'commander'
import { ownCommand } from '../system/own-command.ts'

/** Commands that other programs have, and how to do the same here. */
const OTHER_WAYS: Readonly<Record<string, () => string>> = {
  stop: () => 'Stop Atelier with Ctrl-C, or a service with: systemctl stop atelier.',
  restart: () => 'Restart the service with: systemctl restart atelier.',
  reload: () => 'Reload the configuration of the service with: systemctl reload atelier.',
  status: () => `See the state of all nodes with: ${ownCommand('node list')}.`,
  logs: () =>
    'Read the log of the service with: journalctl -u atelier. "atelier start" logs to the folder log in data.directory.',
  install: () => `Install IDEs with: ${ownCommand('ide install')}.`,
}

/** Improves commander's message about an invalid command line: it says how to do what the user probably wanted. */
export async function withHint(command: Command, said: string): Promise<string> {
  const [, unknown = ''] = /^unknown command '([^']+)'/.exec(said) ?? []
  const isTop = command.parent === null
  if (isTop && Object.hasOwn(OTHER_WAYS, unknown)) {
    return `unknown command '${unknown}'. ${OTHER_WAYS[unknown]?.()}`.replace(/\.$/, '')
  }
  const [, flag] = /^unknown option '--([\w-]+)/.exec(said) ?? []
  const key = flag === undefined ? undefined : await keyNamed(flag.replaceAll('-', '_'))
  if (key !== undefined && command.options.some(({ long }) => long === '--set')) {
    return `unknown option '--${flag}'. To set it in the configuration, add: --set ${key}=VALUE`
  }
  return said.replace(
    /^command-argument value ('.*') is invalid for argument '(.*?)'/,
    '$1 is not a valid $2',
  )
}

async function keyNamed(name: string): Promise<string | undefined> {
  const { configKeys } = await import('../config/keys.ts')
  return configKeys().find((each) => !each.named && each.key === name)?.name
}
