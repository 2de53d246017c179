// The logins of one computer at several servers. The first has the client's folder and the short host names, and keeps
// them until its logout. Each other server has a folder below it.
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { InvalidArgumentError, Option } from 'commander'
import { HOST_SUFFIX, serverLabelOf, serverSuffixOf } from '../../ides/ssh/host-name.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { CommandFailure } from '../failure.ts'
import {
  clientFolder,
  type Login,
  notLoggedIn,
  readLogin,
  removeLogin,
  saveLogin,
} from './login.ts'

/** A login, with its folder and the ending of its host names. */
export interface StoredLogin {
  readonly login: Login
  readonly folder: string
  readonly suffix: string
}

export interface ServerOption {
  readonly server?: string | undefined
}

export function serverOption(): Option {
  const description = 'a server of "atelier login" (default: that of the last login)'
  return new Option('--server <url>', description).argParser(parseOrigin)
}

/** Returns the origin of a server for its host name, or for the address of any page. */
export function parseOrigin(text: string): string {
  const url = text.includes('://') ? text : `https://${text}`
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url).origin
  throw new InvalidArgumentError('Use the form https://atelier.example.org.')
}

/** Returns all logins, the latest first. Throws a CommandFailure if one is damaged. */
export function storedLogins(home: string, read = readLogin): readonly StoredLogin[] {
  const [first, others] = [clientFolder(home), othersFolder(home)]
  const labels = existsSync(others) ? readdirSync(others) : []
  return [first, ...labels.map((label) => join(others, label))]
    .flatMap((folder) => {
      const login = read(folder)
      return login === undefined ? [] : storedIn(home, folder, login)
    })
    .toSorted((a, b) => (b.login.serial ?? 0) - (a.login.serial ?? 0))
}

/** Returns the login at `server`, and throws if there is none. Without `server`, returns the latest login, if any. */
export function chosenLogin(home: string, server?: string): StoredLogin | undefined {
  const all = storedLogins(home)
  if (server === undefined) return all[0]
  const found = loginAt(all, server)
  if (found === undefined) throw notLoggedIn(server)
  return found
}

/** Returns the address of the server to which ssh sends a host name; undefined for the mere name of a session. */
export function serverOfHost(home: string, host: string): string | undefined {
  if (!host.endsWith(HOST_SUFFIX)) return undefined
  const all = storedLogins(home).toSorted((a, b) => b.suffix.length - a.suffix.length)
  const found = all.find(({ suffix }) => host.endsWith(suffix))
  if (found !== undefined) return found.login.address
  const hosts = all.map(({ suffix }) => `NAME${suffix}`).join(', ')
  throw new CommandFailure(
    'NOT_SIGNED_IN',
    `You are not signed in to the server of ${host}. Your hosts are: ${hosts}`,
  )
}

/** Stores the latest login. `replaced` is the earlier login at the same server. */
export function storeLogin(
  home: string,
  login: Login,
): StoredLogin & { readonly replaced: Login | undefined } {
  const all = storedLogins(home, readUnlessDamaged)
  const earlier = loginAt(all, login.address)
  const [first, own] = [clientFolder(home), join(othersFolder(home), serverLabelOf(login.address))]
  // A server gets its long host names back after a logout, unless it is the only one.
  const isFurther = all.some(({ folder }) => folder === first || existsSync(own))
  const folder = earlier?.folder ?? (isFurther ? own : first)
  // A damaged login may be there.
  if (folder !== own) removeLogin(own)
  saveLogin(folder, { ...login, serial: (all[0]?.login.serial ?? 0) + 1 })
  return { ...storedIn(home, folder, login), replaced: earlier?.login }
}

function storedIn(home: string, folder: string, login: Login): StoredLogin {
  return {
    login,
    folder,
    suffix: folder === clientFolder(home) ? HOST_SUFFIX : serverSuffixOf(login.address),
  }
}

function loginAt(all: readonly StoredLogin[], address: string): StoredLogin | undefined {
  return all.find(({ login }) => serverLabelOf(login.address) === serverLabelOf(address))
}

function readUnlessDamaged(folder: string): Login | undefined {
  return tryOr(() => readLogin(folder), undefined)
}

function othersFolder(home: string): string {
  return join(clientFolder(home), 'servers')
}
