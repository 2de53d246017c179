import { isAbsolute } from 'node:path'
import { RELOAD_ERROR } from '../../service/protocol.ts'
import {
  type PluginConfig,
  PluginConfigError,
  readPluginConfig,
  readSettings,
} from '../kit/plugin-server.ts'
import type { Site } from './site.ts'

/** The settings in the plugin's own configuration file. */
interface SlurmConfig extends PluginConfig {
  /** The directory of Slurm's commands; undefined for PATH. */
  readonly binPath: string | undefined
  /** The path of slurm.conf; undefined for Slurm's default. */
  readonly slurmConf: string | undefined
  /** The interval for reading Slurm's queue, in seconds. */
  readonly pollSeconds: number | undefined
  readonly site: Omit<Site, 'nodeProgram' | 'installation'> &
    Record<'nodeProgram' | 'installation', string | undefined>
}

const LEAST_POLL_SECONDS = 0.1

/** Reads the configuration file, which has the format of the local plugin's. Throws a PluginConfigError. */
export function readSlurmConfig(file: string | undefined): SlurmConfig {
  const settings = readSettings(file)
  const text = (name: string) => settings.get(name) || undefined
  const words = (name: string) => (text(name) ?? '').split(/[\s,]+/).filter((word) => word !== '')
  const path = (name: string) => absolute(name, text(name))
  return {
    ...readPluginConfig(file),
    binPath: path('slurm-bin-path'),
    slurmConf: path('slurm-conf'),
    pollSeconds: seconds('poll-interval-seconds', text('poll-interval-seconds')),
    site: {
      defaultQueue: text('default-queue'),
      modules: words('modules'),
      condaEnvironment: text('conda-environment'),
      imageDirectory: path('image-directory'),
      containerProgram: text('container-program') ?? 'apptainer',
      containerBinds: words('container-binds'),
      nodeProgram: path('node-path'),
      installation: path('atelier-path'),
    },
  }
}

function absolute(name: string, value: string | undefined): string | undefined {
  if (value === undefined || isAbsolute(value)) return value
  throw invalid(`${name} must be an absolute path, not “${value}”.`)
}

function seconds(name: string, value: string | undefined): number | undefined {
  if (value === undefined || (Number(value) >= LEAST_POLL_SECONDS && Number(value) <= 3600)) {
    return value === undefined ? undefined : Number(value)
  }
  throw invalid(`${name} must be a number from ${LEAST_POLL_SECONDS} to 3600, not “${value}”.`)
}

function invalid(message: string): PluginConfigError {
  return new PluginConfigError(RELOAD_ERROR.validate, message)
}
