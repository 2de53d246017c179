import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { programText } from '../../../system/program-text.ts'
import { shellQuote } from '../../../system/shell-quote.ts'
import { type Sshd, TERMINAL_ADVICE } from '../find-sshd.ts'
import { KEY_TYPE } from '../keys.ts'
import { CIPHERS } from '../protocol.ts'

const ENTER = programText(new URL('enter.sh', import.meta.url))
/** Variables that belong to one connection or one shell. */
const NOT_INHERITED = /^(SSH_.*|TERM|COLORTERM|COLUMNS|LINES|PWD|OLDPWD|SHLVL|_)$/
const FORWARDINGS = [
  'AllowTcpForwarding',
  'AllowStreamLocalForwarding',
  'AllowAgentForwarding',
  'X11Forwarding',
]
const REASON_CHARACTERS = 2000

interface SshdSettings extends Sshd {
  /** A folder that does not exist yet. It is removed after the connection. */
  readonly folder: string
  readonly user: string
  readonly environment: NodeJS.ProcessEnv
  readonly hostKey: string
  readonly clientKey: string
  readonly forwards: boolean
}

/**
 * Starts an sshd that serves one connection on its standard input and output. `onEnd` gets its last words after it has
 * ended. Throws if its files cannot be written.
 */
export function startSshd(
  settings: SshdSettings,
  onEnd: (reason: string) => void,
): ChildProcessWithoutNullStreams {
  const { folder, environment } = settings
  const remove = () => rmSync(folder, { recursive: true, force: true })
  const files = {
    config: configText(settings),
    host_key: settings.hostKey,
    authorized_keys: `${KEY_TYPE} ${settings.clientKey}\n`,
    enter: ENTER,
    variables: variablesText(environment),
  }
  try {
    mkdirSync(folder, { mode: 0o700 })
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(folder, name), text, { mode: 0o600 })
  } catch (error) {
    remove()
    throw error
  }
  const sshd = spawn(settings.sshd, ['-i', '-e', '-f', join(folder, 'config')], {
    env: environment,
  })
  let said = ''
  sshd.on('error', ({ message }) => (said += message))
  sshd.stdin.on('error', () => {})
  sshd.stderr.on('data', (text) => (said = (said + String(text)).slice(-REASON_CHARACTERS)))
  sshd.once('close', () => {
    remove()
    const advice = said.includes('chown(/dev/pts/') ? ` ${TERMINAL_ADVICE}` : ''
    onEnd(said === '' ? '' : `sshd has ended: ${said.trim()}${advice}`)
  })
  return sshd
}

function configText({ folder, user, sftpServer, forwards }: SshdSettings): string {
  const quoted = (name: string) => JSON.stringify(join(folder, name))
  const enter = ['enter', 'variables'].map((name) => shellQuote(join(folder, name)))
  return [
    `HostKey ${quoted('host_key')}`,
    `AuthorizedKeysFile ${quoted('authorized_keys').replaceAll('%', '%%')}`,
    // In this pattern, a name such as ann@example.org would mean a user from a host.
    `AllowUsers ${user.replaceAll(/[^\w.-]/g, '?')}`,
    'AuthenticationMethods publickey',
    // sshd would refuse a private folder below /tmp.
    'StrictModes no',
    `Ciphers ${CIPHERS}`,
    // Nodes recognize keep-alives by their size.
    'Compression no',
    // Before OpenSSH 10.0, DisableForwarding leaves out agents and X11.
    ...FORWARDINGS.map((name) => `${name} ${forwards ? 'yes' : 'no'}`),
    'StreamLocalBindUnlink yes',
    // ssh may first offer all the keys that the user has configured for all hosts.
    'MaxAuthTries 100',
    'AcceptEnv COLORTERM GIT_PROTOCOL',
    'PrintMotd no',
    'LogLevel FATAL',
    `ForceCommand exec /bin/sh ${enter.join(' ')}`,
    ...(sftpServer === undefined ? [] : [`Subsystem sftp ${sftpServer}`]),
    '',
  ].join('\n')
}

function variablesText(environment: NodeJS.ProcessEnv): string {
  return Object.entries(environment)
    .filter(([name]) => /^[A-Za-z_]\w*$/.test(name) && !NOT_INHERITED.test(name))
    // With `command`, a variable that is read-only in this shell does not end it.
    .map(([name, value = '']) => `command export ${name}=${shellQuote(value)} 2>/dev/null\n`)
    .join('')
}
