import { readFileSync } from 'node:fs'
import { createSecureContext, type SecureContext } from 'node:tls'
import { systemCode } from '../../errors.ts'
import { SYSTEM_AUTHORITIES } from '../../system/trusted-certificates.ts'

/**
 * The TLS files for connections between nodes, in PEM: this node's certificate and key, and the
 * certificate authority of all nodes.
 */
export interface PeerTls {
  readonly cert: string
  readonly key: string
  readonly ca: string
}

/** The configuration keys of these connections. */
interface PeerFiles {
  readonly port?: number | undefined
  readonly certificate_file?: string | undefined
  readonly key_file?: string | undefined
  readonly ca_file?: string | undefined
}

/**
 * Reads the TLS files of the separate port for nodes; undefined if none is configured. Throws if a
 * file cannot be read. Also throws if only some of the keys are set, because nodes would then
 * silently communicate without TLS.
 */
export function readPeerTls(config: {
  readonly peer: PeerFiles
}): (PeerTls & { readonly port: number }) | undefined {
  const { port, certificate_file: certificate, key_file: key, ca_file: ca } = config.peer
  // On its own, ca_file applies to nodes that use server.port for their connections.
  if ([port, certificate, key].every((each) => each === undefined)) return undefined
  if (port === undefined || certificate === undefined || key === undefined || ca === undefined) {
    throw new Error(
      'Set all of peer.port, peer.certificate_file, peer.key_file and peer.ca_file, or none of them.',
    )
  }
  const read = (file: string): string => readFileSync(file, 'utf8')
  return { port, cert: read(certificate), key: read(key), ca: read(ca) }
}

/**
 * Returns the TLS settings for connections to other nodes. The trusted authorities come from
 * `peer.ca_file`, or from the system if nodes use TLS on `server.port`. Undefined means Node's
 * defaults. Throws if a file cannot be read, and like `readPeerTls`. Call it only once, because it
 * takes a considerable part of a second.
 */
export function readPeerTrust(config: {
  readonly peer: PeerFiles
  readonly server: { readonly certificate_file?: string | undefined }
}): SecureContext | undefined {
  const own = readPeerTls(config)
  if (own !== undefined) return createSecureContext({ cert: own.cert, key: own.key, ca: own.ca })
  const { ca_file: file } = config.peer
  if (file !== undefined) return createSecureContext({ ca: readFileSync(file, 'utf8') })
  const ca = config.server.certificate_file === undefined ? undefined : systemAuthorities()
  return ca === undefined ? undefined : createSecureContext({ ca })
}

function systemAuthorities(): string | undefined {
  for (const file of SYSTEM_AUTHORITIES) {
    try {
      return readFileSync(file, 'utf8')
    } catch (error) {
      if (systemCode(error) !== 'ENOENT') throw error
    }
  }
  return undefined
}
