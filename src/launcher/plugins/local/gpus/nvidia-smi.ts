import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import { type ReportedGpu, reportedGpu } from '../../../gpu-report.ts'

/** A GPU with the minor number of its device file, which may differ from its index. */
export type Gpu = ReportedGpu & { readonly minor: number }

const MIB = 1024 * 1024
const TIMEOUT_MS = 30_000
const FIELDS = 'uuid,index,mig.mode.current,utilization.gpu,memory.used,memory.total,name'
const MEASURE = [`--query-gpu=${FIELDS}`, '--format=csv,noheader,nounits']
/** The only query with minor numbers. It is too slow for each measurement. */
const DESCRIBE = ['--query', '--xml-format']
/** Enters the cgroups in $1, one per line, and runs the other arguments. */
const IN_CGROUPS =
  'IFS="\n"; for each in $1; do echo 0 2>/dev/null >"$each/cgroup.procs"; done; shift; exec "$@"'

export class NvidiaSmi {
  readonly #parts: { readonly program: string; readonly cgroups: () => readonly string[] }
  #minors: ReadonlyMap<string, number> = new Map()

  /** The program runs in `cgroups`, those of the unit for jobs, because the Launcher's unit may not open devices. */
  constructor(parts: { program: string; cgroups: () => readonly string[] }) {
    this.#parts = parts
  }

  /** Returns the GPUs that a job can get as a whole. Throws an Error with a sentence for administrators. */
  async read(): Promise<readonly Gpu[]> {
    const known = this.#minors
    // After a failure, the driver may come back with other numbers.
    this.#minors = new Map()
    const gpus = parseGpus(await this.#run(MEASURE))
    const isKnown = gpus.every(({ uuid }) => known.has(uuid))
    this.#minors = isKnown ? known : parseMinors(await this.#run(DESCRIBE))
    return gpus.map((gpu) => {
      const minor = this.#minors.get(gpu.uuid)
      if (minor === undefined) throw new Error(`nvidia-smi names no minor number for ${gpu.uuid}.`)
      return { ...gpu, minor }
    })
  }

  async #run(args: readonly string[]): Promise<string> {
    const { program, cgroups } = this.#parts
    const words = ['-c', IN_CGROUPS, 'sh', cgroups().join('\n'), program, ...args]
    const options = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL', maxBuffer: 64 * MIB } as const
    try {
      return (await promisify(execFile)('/bin/sh', words, options)).stdout
    } catch (error) {
      // The program prints most of its errors to standard output.
      const { stdout = '', stderr = '', killed } = failure.parse(error)
      const said = killed ? 'it did not answer in time' : firstLine(stdout + stderr)
      throw new Error(`${program} failed: ${said || 'it gave no reason'}`, { cause: error })
    }
  }
}

const failure = z.object({ stdout: z.string(), stderr: z.string(), killed: z.boolean() }).partial()

/** Parses the answer to MEASURE, without the GPUs that MIG has divided. Throws an Error for other output. */
export function parseGpus(csv: string): readonly ReportedGpu[] {
  const lines = csv.split('\n').filter((line) => line.trim() !== '')
  const gpus = lines.flatMap((line) => {
    const [uuid, index, mig, percent, used, total, ...name] = line.trim().split(', ')
    const { data } = reportedGpu.safeParse({
      uuid,
      index: figure(index),
      name: name.length === 0 ? undefined : firstLine(name.join(', ')),
      percent: figure(percent),
      usedMemoryBytes: figure(used, MIB),
      memoryBytes: figure(total, MIB),
    })
    if (data === undefined) throw new Error(`nvidia-smi printed no GPU, but: ${firstLine(line)}`)
    return mig === 'Enabled' ? [] : [data]
  })
  if (new Set(gpus.map(({ uuid }) => uuid)).size === gpus.length) return gpus
  throw new Error('nvidia-smi lists two GPUs with the same UUID.')
}

/** Parses the answer to DESCRIBE, and returns the minor numbers by UUID. */
export function parseMinors(xml: string): ReadonlyMap<string, number> {
  const entries = xml.split(/<gpu[ >]/).flatMap((gpu) => {
    const [, uuid] = /<uuid>([^<]+)</.exec(gpu) ?? []
    const [, minor] = /<minor_number>(\d{1,3})</.exec(gpu) ?? []
    return uuid === undefined || minor === undefined ? [] : [[uuid, Number(minor)] as const]
  })
  return new Map(entries)
}

/** Figures that a GPU does not have are words in brackets, such as `[N/A]`. */
function figure(text = '', unit = 1): number | null {
  return /^\d{1,12}$/.test(text) ? Number(text) * unit : null
}

function firstLine(text: string): string {
  const [line = ''] = text.trim().split('\n')
  return line.replaceAll(/[^ -~]/g, '?').slice(0, 200)
}
