import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { systemCode } from '../../errors.ts'
import { CommandFailure } from '../failure.ts'
import { ownCommand } from '../../system/own-command.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

/** How a client reaches a server. */
export interface Route {
  /** The origin of the server. */
  readonly address: string
  /** Further certificate authorities, as PEM. */
  readonly authorities?: string | undefined
  /** True if the proxies of the environment do not apply. */
  readonly isDirect?: boolean
}

/** A server, and the API token for it. */
export interface Access extends Route {
  readonly token: string
  /** True for a command on a server that addresses its own node. */
  readonly isLocal?: boolean
}

/** What `atelier login` has stored. */
export interface Login extends Access {
  readonly user: string
  /** Highest for the latest login of this computer. Release 0.2.0 stores none. */
  readonly serial?: number
}

/** Returns the client's private folder. It ignores XDG_CONFIG_HOME, which editors often start without. */
export function clientFolder(home: string): string {
  return join(home, '.config', 'atelier', 'client')
}

/** Returns the login in this folder, if there is one. Throws a CommandFailure if its file is damaged. */
export function readLogin(folder: string): Login | undefined {
  const file = loginFile(folder)
  try {
    const login = JSON.parse(readFileSync(file, 'utf8')) as Login
    const texts = [login.address, login.token, login.user]
    if (texts.every((each) => typeof each === 'string') && URL.canParse(login.address)) return login
  } catch (error) {
    // The accounts of services may have no usable home.
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes(systemCode(error) ?? '')) return undefined
  }
  throw new CommandFailure('NOT_SIGNED_IN', `${file} is damaged. Run "atelier login URL" again.`)
}

/** Like `readLogin`, but throws NOT_SIGNED_IN if there is none. */
export function requireLogin(folder: string): Login {
  const login = readLogin(folder)
  if (login === undefined) throw notLoggedIn()
  return login
}

export function notLoggedIn(address = 'URL'): CommandFailure {
  return new CommandFailure(
    'NOT_SIGNED_IN',
    `You are not signed in. Run: ${ownCommand(`login ${address}`)}`,
  )
}

export function saveLogin(folder: string, login: Login): void {
  saveFile(loginFile(folder), `${JSON.stringify(login, undefined, 2)}\n`)
}

export function removeLogin(folder: string): void {
  rmSync(loginFile(folder), { force: true })
}

/** Writes a file in one step, so that no reader sees a part of it. The file and new folders are private by default. */
export function saveFile(file: string, content: string | Buffer, mode = 0o600): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  replaceFile(file, content, { mode, isShared: true })
}

function loginFile(folder: string): string {
  return join(folder, 'login.json')
}
