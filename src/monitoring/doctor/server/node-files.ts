import { existsSync, readFileSync } from 'node:fs'
import { parse } from 'smol-toml'
import { type ConfigKey, configKeys } from '../../../config/keys.ts'
import { isTable } from '../../../config/settings.ts'
import { dataPaths, type Config } from '../../../config.ts'

/** A file with a secret, and a description of the secret. */
interface SecretFile {
  readonly file: string
  readonly holds: string
}

interface NodeFiles {
  readonly secrets: readonly SecretFile[]
  /** All files, including those without secrets. */
  readonly all: readonly string[]
}

/** Finds the node's files for this configuration, which comes from `configFile`. */
export function findNodeFiles(config: Config, configFile: string | undefined): NodeFiles {
  const { clusterKey, launcherKey } = dataPaths(config)
  const { gossip, peer, server } = config
  const { inline, named } = secretsIn(configFile)
  const keys = [clusterKey, launcherKey, gossip.key_file, peer.key_file, server.key_file]
  const secrets = [
    ...there(keys).map((file) => ({ file, holds: 'a key' })),
    ...there(named).map((file) => ({ file, holds: 'a secret' })),
    ...(inline.length === 0 ? [] : there([configFile])).map((file) => ({
      file,
      holds: inline.join(' and '),
    })),
  ]
  const certificates = [
    peer.certificate_file,
    peer.ca_file,
    server.certificate_file,
    config.mail.ca_file,
  ]
  const open = there([configFile, ...certificates, ...filesInUrl(config.database.url)])
  return { secrets, all: [...new Set([...open, ...secrets.map(({ file }) => file)])] }
}

/** Returns the TLS files that the URL of the database names. */
function filesInUrl(url = ''): readonly (string | undefined)[] {
  const parameters = new URLSearchParams(/\?(.*)/s.exec(url)?.[1])
  return ['sslrootcert', 'sslcert', 'sslkey'].map((name) => parameters.getAll(name).at(-1))
}

function there(files: readonly (string | undefined)[]): readonly string[] {
  return files.filter((file) => file !== undefined).filter((file) => existsSync(file))
}

/** Returns the secret keys that the configuration file sets itself, and the files that it names for others. */
function secretsIn(configFile: string | undefined) {
  const tables = configFile === undefined ? {} : parse(readFileSync(configFile, 'utf8'))
  const secrets = configKeys().filter(({ secret }) => secret === true)
  const valuesOf = ({ table, key, named }: ConfigKey, suffix = '') => {
    const whole = tables[table]
    const all = named && isTable(whole) ? Object.values(whole) : [whole]
    return all.flatMap((values) => (isTable(values) ? (values[key + suffix] ?? []) : []))
  }
  return {
    inline: secrets.filter((key) => valuesOf(key).length > 0).map(({ name }) => name),
    named: secrets
      .flatMap((key) => valuesOf(key, '_file'))
      .filter((file) => typeof file === 'string'),
  }
}
