import { readFile } from 'node:fs/promises'

/** Where packages, builds from source and configless nodes keep slurm.conf. */
export const USUAL_SLURM_CONFS: readonly string[] = [
  '/etc/slurm/slurm.conf',
  '/etc/slurm-llnl/slurm.conf',
  '/usr/local/etc/slurm.conf',
  '/run/slurm/conf/slurm.conf',
]

/** Returns the accounts of Slurm's daemons, which connect back to a user's srun. Skips files that it cannot read. */
export async function slurmAccounts(files: readonly string[]): Promise<readonly string[]> {
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')))
  const lines = texts.join('\n').matchAll(/^(?:[^#\n]*[ \t])?Slurmd?User=([^\s#]+)/gim)
  return [...new Set([...lines].flatMap(([, name]) => name ?? []))]
}
