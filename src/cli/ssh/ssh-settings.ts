import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { platform } from 'node:process'
import { KEY_TYPE, privateKeyOf } from '../../ides/ssh/keys.ts'
import { CIPHERS } from '../../ides/ssh/protocol.ts'
import { saveFile } from '../client/login.ts'
import { FILES, HOST_KEY_ALIAS } from './client-files.ts'

/** Writes the proxy and a key into a folder. The proxy is a copy, so that users can move or delete their download. */
export function writeClientFiles(folder: string): void {
  const proxy = readFileSync(new URL('../../ssh-proxy.js', import.meta.url), 'utf8')
  saveFile(join(folder, FILES.proxy), proxy)
  const key = join(folder, FILES.key)
  if (!existsSync(key)) saveFile(key, privateKeyOf(randomBytes(32)))
}

/** Returns the lines of an SSH configuration that reach sessions with the files in `folder`. */
export function sshSettings(
  given: {
    readonly folder: string
    readonly user: string
    readonly node: string
  },
  system = platform,
): readonly string[] {
  const withSlashes = (path: string) => (system === 'win32' ? path.replaceAll('\\', '/') : path)
  const file = (name: string) => withSlashes(join(given.folder, name))
  const command = [withSlashes(given.node), file(FILES.proxy)].map((path) =>
    commandWord(path, system),
  )
  return [
    `User ${quoted(given.user)}`,
    `ProxyCommand ${withoutTokens(command.join(' '))} %h`,
    `IdentityFile ${withoutTokens(quoted(file(FILES.key)))}`,
    'IdentitiesOnly yes',
    // The user's settings for all hosts must not rule out our proxy and keys.
    'ProxyUseFdpass no',
    'CanonicalizeHostname no',
    'PubkeyAuthentication yes',
    'PreferredAuthentications publickey',
    // OpenSSH before 8.5 knows only this name of PubkeyAcceptedAlgorithms.
    `PubkeyAcceptedKeyTypes ${KEY_TYPE}`,
    `HostKeyAlgorithms ${KEY_TYPE}`,
    'AddKeysToAgent no',
    `HostKeyAlias ${HOST_KEY_ALIAS}`,
    `UserKnownHostsFile ${withoutTokens(quoted(file(FILES.knownHosts)))}`,
    'StrictHostKeyChecking yes',
    'UpdateHostKeys no',
    `Ciphers ${CIPHERS}`,
    // The proxy notices a lost network and waits for it. Keep-alives would end the connection meanwhile.
    'ServerAliveInterval 0',
  ]
}

/** Some editors split the command without a shell. They know only double quotes, and take a backslash as an escape. */
function commandWord(path: string, system: NodeJS.Platform): string {
  if (/^[\w/.:@+-]+$/.test(path)) return path
  return `"${system === 'win32' ? path : path.replaceAll(/["\\$`]/g, '\\$&')}"`
}

function quoted(text: string): string {
  return /^[\w/.@+-]+$/.test(text) ? text : `"${text.replaceAll(/["\\]/g, '\\$&')}"`
}

function withoutTokens(text: string): string {
  return text.replaceAll('%', '%%')
}
