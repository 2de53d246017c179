import { isAbsolute } from 'node:path'
import {
  invalidConfig,
  type PluginConfig,
  readPluginConfig,
  readSettings,
} from '../kit/plugin-server.ts'
import type { Site } from './site.ts'

interface SlurmConfig extends PluginConfig {
  /** The directory of Slurm's commands; undefined for PATH. */
  readonly binPath: string | undefined
  /** The path of slurm.conf; undefined for Slurm's default. */
  readonly slurmConf: string | undefined
  /** The name by which nodes reach a compute node, with %n for its name in Slurm; undefined for Slurm's own address. */
  readonly nodeAddress: string | undefined
  readonly site: Omit<Site, 'nodeProgram' | 'installation'> &
    Record<'nodeProgram' | 'installation', string | undefined>
}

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
    nodeAddress: addressPattern(text('node-address')),
    site: {
      defaultQueue: text('default-queue'),
      isMemoryPerCpu: memoryOption(text('memory-option')) === 'mem-per-cpu',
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
  throw invalidConfig(`${name} must be an absolute path, not “${value}”.`)
}

function addressPattern(value: string | undefined): string | undefined {
  if (value === undefined || /^[\w.-]*%n[\w.-]*$/.test(value)) return value
  throw invalidConfig(
    `node-address must be a host name with %n for the node's name, such as %n-eth.example.com, not “${value}”.`,
  )
}

function memoryOption(value = 'mem'): string {
  if (value === 'mem' || value === 'mem-per-cpu') return value
  throw invalidConfig(`memory-option must be mem or mem-per-cpu, not “${value}”.`)
}
