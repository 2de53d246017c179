import type { Limits } from '../kit/job-record.ts'

/** The variables by which OpenMP and BLAS, joblib, Python from 3.13 on, and R's package parallel count processors. */
const CPU_VARIABLES = ['OMP_NUM_THREADS', 'LOKY_MAX_CPU_COUNT', 'PYTHON_CPU_COUNT', 'MC_CORES']

/**
 * Returns shell commands that tell tools the limits of a job, because many would size themselves by the whole server. They
 * change nothing that the user has set. Dask reads the hard limit of resident memory, which Linux does not enforce.
 */
export function tellLimits({ cpus, memoryBytes }: Pick<Limits, 'cpus' | 'memoryBytes'>): string {
  const count = cpus === null ? undefined : Math.ceil(cpus)
  const variables = count
    ? CPU_VARIABLES.map((name) => `export ${name}="\${${name}:-${count}}"`)
    : []
  const kib = memoryBytes === null ? undefined : Math.floor(memoryBytes / 1024)
  const memory = kib ? [`[ "$(ulimit -S -m)" != unlimited ] || ulimit -m ${kib}`] : []
  return [...variables, ...memory].join('\n')
}
