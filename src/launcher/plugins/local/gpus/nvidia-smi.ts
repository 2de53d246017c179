import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import { type ReportedGpu, reportedGpu } from '../../../gpu-report.ts'
import { errorMessage } from '../../../../errors.ts'

/** A GPU with the minor number of its device file, which may differ from its index. It is -1 for a GPU with a fault. */
export type Gpu = ReportedGpu & { readonly minor: number }

const MIB = 1024 * 1024
const TIMEOUT_MS = 30_000
const FIELDS = 'uuid,index,mig.mode.current,utilization.gpu,memory.used,memory.total,name,pstate'
const MEASURE = [`--query-gpu=${FIELDS}`, '--format=csv,noheader,nounits']
/** The only query with minor numbers. It is too slow for each measurement. */
const DESCRIBE = ['--query', '--xml-format']
/** What nvidia-smi says about a card that has fallen off the bus. It then fails for all cards, unless `--id` names another one. */
const LOST = /Unable to determine the device handle for GPU(?:(\d{1,3}):)?/i
const MAX_GPUS = 32
/** Enters the cgroups in $1, one per line, and runs the other arguments. */
const IN_CGROUPS =
  'IFS="\n"; for each in $1; do echo 0 2>/dev/null >"$each/cgroup.procs"; done; shift; exec "$@"'

export class NvidiaSmi {
  readonly #deps: { readonly program: string; readonly cgroups: () => readonly string[] }
  #minors: ReadonlyMap<string, number> = new Map()

  /** The program runs in `cgroups`, those of the unit for jobs, because the Launcher's unit may not open devices. */
  constructor(deps: { program: string; cgroups: () => readonly string[] }) {
    this.#deps = deps
  }

  /** Returns the GPUs that a job can get as a whole. Throws an Error with a sentence for administrators. */
  async read(): Promise<readonly Gpu[]> {
    const known = this.#minors
    // After a failure, the driver may come back with other numbers.
    this.#minors = new Map()
    const gpus = parseGpus(await this.#measure())
    const usable = gpus.filter(({ fault }) => fault === undefined)
    const isKnown = usable.every(({ uuid }) => known.has(uuid))
    const ids = usable.length === gpus.length ? [[]] : usable.map(({ index }) => [`--id=${index}`])
    const describe = () => Promise.all(ids.map((id) => this.#run([...DESCRIBE, ...id])))
    this.#minors = isKnown ? known : parseMinors((await describe()).join(''))
    return gpus.map((gpu) => {
      const minor = gpu.fault ? -1 : this.#minors.get(gpu.uuid)
      if (minor === undefined) throw new Error(`nvidia-smi names no minor number for ${gpu.uuid}.`)
      return { ...gpu, minor }
    })
  }

  /** Returns the answer to MEASURE. If a card is lost, it asks for one card after the other. */
  async #measure(): Promise<string> {
    try {
      return await this.#run(MEASURE)
    } catch (error) {
      if (!isAboutLostCard(error)) throw error
    }
    let lines = ''
    for (let index = 0; index < MAX_GPUS; index += 1) {
      try {
        lines += await this.#run([...MEASURE, `--id=${index}`])
      } catch (error) {
        if (errorMessage(error).includes('No devices were found')) break
        if (!isAboutLostCard(error)) throw error
        lines += `Unable to determine the device handle for GPU${index}:\n`
      }
    }
    return lines
  }

  async #run(args: readonly string[]): Promise<string> {
    const { program, cgroups } = this.#deps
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

function isAboutLostCard(error: unknown): boolean {
  const { stdout = '', stderr = '' } = failure.parse((error as Error).cause)
  return LOST.test(stdout + stderr)
}

/** Parses the answer to MEASURE, without the GPUs that MIG has divided. Throws an Error for other output. */
export function parseGpus(csv: string): readonly ReportedGpu[] {
  const lines = csv.split('\n').filter((line) => line.trim() !== '')
  const gpus = lines.flatMap((line, place): readonly ReportedGpu[] => {
    const lost = LOST.exec(line)
    if (lost !== null) return [lostGpu(Number(lost[1] ?? place))]
    // The last field is the power state, which only shows a fault.
    const [uuid, index, mig, percent, used, total, ...name] = line
      .trim()
      .replace(/, (P\d+|\[[^\]]*])$/, '')
      .split(', ')
    const { data } = reportedGpu.safeParse({
      ...(line.includes('[GPU requires reset]') && { fault: 'needs a reset' }),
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

/** A lost card does not tell its UUID, so its index stands in. */
function lostGpu(index: number): ReportedGpu {
  return {
    uuid: `GPU-${index}`,
    index,
    name: '',
    percent: null,
    usedMemoryBytes: null,
    memoryBytes: null,
    fault: 'is lost',
  }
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
