import type { ClusterDescription, PluginContext } from '../kit/index.ts'
import type { Commands } from './commands.ts'
import { parseSeconds } from './qstat.ts'

/** How long the configuration of the cluster counts as current, in ms. */
const KEEP_MS = 5 * 60_000
const MIB_PER_UNIT: Readonly<Record<string, number>> = { M: 1, G: 1024, T: 1024 * 1024 }

/** The time limit of each queue in seconds; undefined if it has none. */
type TimeLimits = ReadonlyMap<string, number | undefined>

interface OffersDeps {
  readonly commands: Pick<Commands, 'query'>
  readonly settings: PluginContext['settings']
}

/** Finds out what users can choose in the cluster. */
export class Offers {
  readonly #deps: OffersDeps
  #cache: { readonly at: number; readonly limits: TimeLimits } | undefined

  constructor(deps: OffersDeps) {
    this.#deps = deps
  }

  /** Returns the queues with their time limits. Throws if Grid Engine does not answer. */
  async timeLimits(): Promise<TimeLimits> {
    const at = performance.now()
    if (this.#cache !== undefined && at - this.#cache.at < KEEP_MS) return this.#cache.limits
    const limits = parseTimeLimits(await this.#deps.commands.query(['qconf', '-sq', '*']))
    this.#cache = { at, limits }
    return limits
  }

  /** Describes the cluster for the dialogs of Atelier. Throws if Grid Engine does not answer. */
  async describe(): Promise<ClusterDescription> {
    const { commands, settings } = this.#deps
    const [limits, hosts] = await Promise.all([
      this.timeLimits(),
      commands.query(['qhost', '-xml']),
    ])
    const maxMemoryMib = largestMemory(hosts)
    const maxGpus = Number(settings.get('max-gpus')) || 0
    const gpus = maxGpus > 0 ? [{ type: '', max: maxGpus }] : []
    const defaultQueue = settings.get('default-queue') ?? ''
    return {
      queues: [...limits.keys()],
      ...(limits.has(defaultQueue) && { defaultQueue }),
      resourceLimits: [
        { type: 'cpuCount' },
        { type: 'memory', maxValue: String(maxMemoryMib ?? '') },
        { type: 'nvidiaGpuCount', maxValue: String(maxGpus) },
      ],
      config: [
        { name: 'timeLimitSeconds', valueType: 'int' },
        { name: 'account', valueType: 'string' },
      ],
      offers: {
        queues: [...limits].map(([name, maxSeconds]) => ({ name, maxSeconds, maxMemoryMib, gpus })),
      },
    }
  }
}

/** Parses the output of `qconf -sq` for several queues. A limit that differs between hosts counts as none. */
function parseTimeLimits(text: string): TimeLimits {
  const queues = text.matchAll(/^qname +(\S+)$[^]*?^h_rt +(\S+)/gm)
  return new Map([...queues].map(([, name = '', limit = '']) => [name, parseSeconds(limit)]))
}

/** Returns the memory of the largest host in the output of `qhost -xml`, in MiB. */
function largestMemory(xml: string): number | undefined {
  const sizes = [...xml.matchAll(/name='mem_total'>([\d.]+)([MGT])</g)].map(
    ([, number, unit = '']) => Math.floor(Number(number) * (MIB_PER_UNIT[unit] ?? 0)),
  )
  return sizes.length === 0 ? undefined : Math.max(...sizes)
}
