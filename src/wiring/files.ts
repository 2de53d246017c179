import { createHash } from 'node:crypto'
import { accessSync, chownSync, constants, readFileSync, statSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import type { SecureContext } from 'node:tls'
import { nanoid } from 'nanoid'
import { type ClusterKey, readClusterKey } from '../auth/cluster-key.ts'
import { type Config, dataPaths } from '../config.ts'
import { systemCode } from '../errors.ts'
import { type CertificatePair, readCertificate } from '../gateway/certificate-pair.ts'
import { type PeerTls, readPeerTls, readPeerTrust } from '../nodes/peers/peer-tls.ts'
import type { Account } from '../system/accounts/accounts.ts'
import { makeDataDirectory } from '../system/files/data-directory.ts'
import { refuseOpenKeyFile, shareKeyFile } from '../system/files/key-file.ts'
import { makeFolderSync } from '../system/files/make-folder.ts'
import { closedToNode } from '../system/files/secret-access.ts'
import { ownCommand } from '../system/own-command.ts'
import { nodeName } from '../nodes/node-name.ts'

const MACHINE_ID = '/etc/machine-id'
const GOSSIP_KEY_BYTES = 32

/**
 * The files that a node reads at the start. Only root may be able to read or create some of them.
 */
export interface NodeFiles {
  /** The name of this node. */
  readonly node: string
  /** Identifies its data directory on this machine. */
  readonly installation: string
  readonly clusterKey: ClusterKey
  /** The gossip keys; undefined if they are derived from the cluster key. */
  readonly gossipKeys: readonly Uint8Array[] | undefined
  readonly peerTls: (PeerTls & { readonly port: number }) | undefined
  /** TLS settings for connections to other nodes; undefined for Node's defaults. */
  readonly peerTrust: SecureContext | undefined
  /** The certificate for browsers, if this node uses TLS. */
  readonly certificate: CertificatePair | undefined
}

/**
 * Reads the files, and creates missing ones at the first start. Throws an Error with a message for
 * administrators.
 */
export function readNodeFiles(config: Config): NodeFiles {
  const { key_file: gossipKeyFile } = config.gossip
  const { user } = config.node
  try {
    return {
      ...firstFiles(config),
      gossipKeys: gossipKeyFile === undefined ? undefined : readGossipKeys(gossipKeyFile, user),
      peerTls: readPeerTls(config),
      peerTrust: config.cluster.enabled ? readPeerTrust(config) : undefined,
      certificate: readCertificate(config),
    }
  } catch (error) {
    throw closedToNode(error, user) ?? error
  }
}

/**
 * Creates, as root, the files of a node that then starts as the unprivileged `account`. The data
 * directory stays owned by root, so that no other account can interfere with the Launcher. Throws
 * like `readNodeFiles`.
 */
export function makeNodeFiles(config: Config, account: Account): void {
  const { clusterKey, jobOutput } = dataPaths(config)
  firstFiles(config)
  // A key file that the account owns needs no change.
  if (statSync(clusterKey).uid !== account.uid) shareKeyFile(clusterKey, account.gid)
  makeJobOutputDirectory(jobOutput, account)
  makeStateDirectories(config, account)
}

function firstFiles(config: Config): Pick<NodeFiles, 'node' | 'installation' | 'clusterKey'> {
  const { directory } = config.data
  const { installation, clusterKey } = dataPaths(config)
  try {
    makeDataDirectory(directory)
    return {
      node: nodeName(config),
      installation: readInstallation(installation),
      clusterKey: readClusterKey(clusterKey, config.node.user),
    }
  } catch (error) {
    const closed = closedToNode(error, config.node.user)
    if (closed !== undefined) throw closed
    if (!['EACCES', 'EPERM', 'EROFS'].includes(systemCode(error) ?? '')) throw error
    const message = `The current account cannot read or create the node's files in ${directory} and its cluster key in ${clusterKey}. Start the Launcher as root, which creates them for node.user. If the Launcher is already running, find the cause with: ${ownCommand('doctor --only server')}`
    throw new Error(message, { cause: error })
  }
}

/**
 * Returns an id of this data directory on this machine. It is stable across restarts, but differs
 * between two servers with the same node name, even if one is a copy of the other.
 */
function readInstallation(file: string): string {
  const machine = `${textOf(MACHINE_ID) ?? ''} ${hostname()}`
  const installation = textOf(file) ?? createInstallation(file)
  return createHash('sha256').update(`${installation} ${machine}`).digest('base64url')
}

function createInstallation(file: string): string {
  try {
    writeFileSync(file, `${nanoid()}\n`, { flag: 'wx', flush: true })
  } catch (error) {
    if (systemCode(error) !== 'EEXIST') throw error
  }
  // Another process may have created the file first, so read what it contains.
  const created = textOf(file)
  if (created === undefined) throw new Error(`${file} is empty. Delete it and start again.`)
  return created
}

function textOf(file: string): string | undefined {
  try {
    const text = readFileSync(file, 'utf8').trim()
    return text === '' ? undefined : text
  } catch (error) {
    const code = systemCode(error)
    if (code === 'ENOENT' || (code === 'EACCES' && file === MACHINE_ID)) return undefined
    throw error
  }
}

/**
 * Reads the gossip keys from a file with one base64 key of 32 bytes per line. The first key
 * encrypts, and all of them decrypt. Throws an Error that names file and line, and also if accounts
 * other than the owner and `nodeUser` can read the file.
 */
export function readGossipKeys(file: string, nodeUser: string): readonly Uint8Array[] {
  refuseOpenKeyFile(file, nodeUser)
  const lines = readFileSync(file, 'utf8').split('\n')
  const keys = lines.flatMap((line, index) => {
    const text = line.trim()
    if (text === '' || text.startsWith('#')) return []
    const key = Buffer.from(text, 'base64')
    if (key.length === GOSSIP_KEY_BYTES) return [key]
    throw new Error(
      `${file}, line ${index + 1}: expected a key of ${GOSSIP_KEY_BYTES} bytes in base64`,
    )
  })
  if (keys.length > 0) return keys
  throw new Error(
    `${file} contains no key. Create one with: openssl rand -base64 ${GOSSIP_KEY_BYTES}`,
  )
}

/**
 * Creates the directory for job output, or checks an existing one. It must belong to `account`, the
 * account that a root process switches to. Throws an Error with the fix if that is impossible.
 */
export function makeJobOutputDirectory(path: string, account: Account | undefined): void {
  try {
    makeFolderSync(path, 0o700)
    // On a network file system root may have no rights. In that case the directory must exist and
    // already belong to the account.
    if (account !== undefined && statSync(path).uid !== account.uid) {
      chownSync(path, account.uid, account.gid)
    }
    if (account === undefined) accessSync(path, constants.W_OK | constants.X_OK)
  } catch (error) {
    const owner =
      account === undefined ? 'the current account' : `the account ${account.name} (node.user)`
    const message = `Cannot store job output in ${path}, which must belong to ${owner}. Create the directory, or set jobs.directory to another path.`
    throw new Error(message, { cause: error })
  }
}

/**
 * Creates the directories for what the node keeps beside the database, for `account` if this process switches to one. A
 * node also serves without them, and logs that.
 */
export function makeStateDirectories(config: Config, account: Account | undefined): void {
  const { audit, lockedUsers } = dataPaths(config)
  try {
    for (const directory of [audit, lockedUsers]) {
      makeFolderSync(directory, 0o700)
      if (account !== undefined) chownSync(directory, account.uid, account.gid)
    }
  } catch (error) {
    if (systemCode(error) === undefined) throw error
  }
}
