import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { shellWords } from '../../../src/system/program-text.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import {
  type SlurmCluster,
  startSlurm,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'

/** What install.sh has installed. */
export const SOFTWARE = join(TEST_CACHE, 'slurm-site')

/** The lines of the plugin's file that name the site's programs and images. */
export const SITE_SETTINGS = [
  `slurm-bin-path=${SOFTWARE}/bin`,
  `image-directory=${SOFTWARE}/images`,
]

/** The ports of sessions at the site, which are not among the default ones. */
const PORTS = '15000-15999'

/** Slurm 24.11, whose compute nodes have Lmod with the modules `apptainer` and `python`. */
export interface SlurmSite {
  readonly slurm: SlurmCluster
  /** Returns the setting of Atelier for a Launcher cluster at this site, with more lines in its plugin's file. */
  readonly cluster: (name: string, ...lines: readonly string[]) => string
  /** Like `cluster`, but returns only the table of the cluster. */
  readonly table: (name: string, ...lines: readonly string[]) => object
}

/** Starts the site, and stops it when the test ends. Needs root. */
export async function startSite(t: Test): Promise<SlurmSite> {
  const directory = shortDirectory(t)
  const slurm = await startSlurm(t, undefined, undefined, placePrograms(directory))
  const common = [`slurm-conf=${slurm.conf}`, 'poll-interval-seconds=0.5', ...SITE_SETTINGS]
  const table = (name: string, ...lines: readonly string[]) => {
    const file = join(directory, `${name}.conf`)
    const keys = new Set(lines.map((line) => line.split('=')[0]))
    const defaults = common.filter((line) => !keys.has(line.split('=')[0]))
    writeFileSync(file, [...defaults, ...lines, ''].join('\n'))
    return { type: 'slurm', config_file: file, agent_ports: PORTS }
  }
  const cluster = (name: string, ...lines: readonly string[]) => {
    const keys = Object.entries(table(name, ...lines)).map(([key, value]) => `${key} = "${value}"`)
    return `launcher.clusters.${name}={ ${keys.join(', ')} }`
  }
  return { slurm, cluster, table }
}

/** Returns a folder with Slurm's programs. Its slurmd has the site's /etc/profile.d, which the rest of this machine does not see. */
function placePrograms(directory: string): string {
  const at = (...names: readonly string[]) => join(directory, ...names)
  cpSync(join(import.meta.dirname, 'modules'), at('modules'), { recursive: true })
  for (const name of ['bin', 'profile.d']) mkdirSync(at(name))
  const profile = [
    `export SITE_SOFTWARE=${SOFTWARE} MODULEPATH=${at('modules')} PATH=${SOFTWARE}/bin:$PATH`,
    `. ${SOFTWARE}/tools/lmod/lmod/init/profile`,
  ]
  writeFileSync(at('profile.d', 'site.sh'), `${profile.join('\n')}\n`)
  for (const name of readdirSync(join(SOFTWARE, 'bin'))) {
    if (name !== 'slurmd') symlinkSync(join(SOFTWARE, 'bin', name), at('bin', name))
  }
  const slurmd = [...withMount(at('profile.d'), '/etc/profile.d'), join(SOFTWARE, 'bin', 'slurmd')]
  writeFileSync(at('bin', 'slurmd'), `#!/bin/sh\nexec ${shellWords(slurmd)} "$@"\n`, {
    mode: 0o755,
  })
  return at('bin')
}

/** Returns the words before a command that sees `source` in the place of `target`. */
export function withMount(source: string, target: string): string[] {
  const script = 'mount --bind "$0" "$1" && shift && exec "$@"'
  return ['unshare', '--mount', 'sh', '-c', script, source, target]
}
