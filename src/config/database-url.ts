import { unescape } from 'node:querystring'

/** One of the servers that `database.url` names. */
export interface DatabaseHost {
  /** Host and port for messages, without user and password. */
  readonly name: string
  /** A URL of only this server. It contains the password. */
  readonly url: string
}

/** The parts of `database.url` that `pg` does not understand. */
interface DatabaseUrl {
  readonly hosts: readonly DatabaseHost[]
  /** The value of `connect_timeout`; undefined if it is missing or not positive. */
  readonly connectSeconds: number | undefined
}

/** Refuses passwords with "#", "/" or "?", which would end the host or the whole address early. */
const URL_PARTS = /^(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#@]*)(\/[^?#@]*)?(?:\?([^#]*))?$/
const HOST_AND_PORT = /^(?:\[([^\]]*)\]|([^:[\]]*))(?::(\d*))?$/

/** The values of `target_session_attrs` that a writable server meets. */
const WRITABLE = ['any', 'read-write', 'primary']

/**
 * Splits a URL into its servers by the rules of libpq: `a:5432,b:5433` before the path, or lists in the parameters
 * `host` and `port`, which take precedence. Returns undefined if the URL is invalid or asks for a standby.
 */
export function parseDatabaseUrl(url: string): DatabaseUrl | undefined {
  const [, start, authority = '', path = '', query = ''] = URL_PARTS.exec(url) ?? []
  if (start === undefined) return undefined
  const parameters = new URLSearchParams(query)
  const value = (name: string) => parameters.getAll(name).at(-1) || undefined
  const addresses = addressesOf(authority, value('host'), value('port'))
  const timeout = value('connect_timeout') ?? '0'
  if (addresses === undefined || !/^-?\d{1,6}$/.test(timeout)) return undefined
  const isList = addresses.length > 1
  if (isList && !WRITABLE.includes(value('target_session_attrs') ?? 'any')) return undefined
  const others = query.split('&').filter((each) => each !== '' && !/^(host|port)=/.test(each))
  const urlOf = ({ host, port }: Address) => {
    // `pg` encodes a URL again if its password has a space, and then decodes only some codes.
    const own = encodeURIComponent(host).replaceAll('%2F', '/').replaceAll('%3A', ':')
    return `${start}localhost${path}?${[...others, `host=${own}`, `port=${port}`].join('&')}`
  }
  return {
    hosts: addresses.map((each) => ({ name: nameOf(each), url: isList ? urlOf(each) : url })),
    connectSeconds: Number(timeout) > 0 ? Number(timeout) : undefined,
  }
}

/** Returns a URL without its user and password, to compare it with another one. */
export function withoutCredentials(url: string | undefined): string | undefined {
  return url?.replace(/\/\/[^/?#]*@/, '//').replaceAll(/(?<=[?&](?:user|password)=)[^&]*/g, '')
}

/** An empty host or port stands for the default. */
interface Address {
  readonly host: string
  readonly port: string
}

function addressesOf(
  authority: string,
  hostList: string | undefined,
  portList: string | undefined,
): readonly Address[] | undefined {
  const written = authority.split(',').map((each) => HOST_AND_PORT.exec(each))
  if (!written.every((each) => each !== null)) return undefined
  const hosts = hostList?.split(',') ?? written.map(([, ipv6, name = '']) => ipv6 ?? unescape(name))
  const ports = portList?.split(',') ?? written.map(([, , , port = '']) => port)
  if (ports.length !== 1 && ports.length !== hosts.length) return undefined
  if (!ports.every((port) => /^\d*$/.test(port) && Number(port) < 65_536)) return undefined
  return hosts.map((host, at) => ({ host, port: ports[at] ?? ports[0] ?? '' }))
}

function nameOf({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host || 'localhost'}:${port || '5432'}`
}
