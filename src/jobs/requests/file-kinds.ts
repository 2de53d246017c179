import type { JobKind } from '../workbench-job.ts'

const KINDS: Readonly<Record<string, Exclude<JobKind, 'command'>>> = {
  r: 'r',
  py: 'python',
  sh: 'shell',
  bash: 'shell',
  sbatch: 'shell',
  slurm: 'shell',
  ipynb: 'notebook',
  qmd: 'report',
  rmd: 'report',
}

/** Returns the kind of job for a file, by its extension; null if the extension is unknown. */
export function kindOfFile(path: string): Exclude<JobKind, 'command'> | null {
  const ending = /\.([^./]+)$/.exec(path)?.[1]?.toLowerCase()
  return (ending !== undefined && Object.hasOwn(KINDS, ending) && KINDS[ending]) || null
}
