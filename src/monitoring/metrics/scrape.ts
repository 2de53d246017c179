import { collectDefaultMetrics, Gauge, Registry } from 'prom-client'
import type { Labels, Metric, Took } from './metric.ts'

/** Omit these metrics: they iterate over every open socket and add no information. */
const LISTS = ['handles', 'requests', 'resources'].flatMap((each) => [
  `nodejs_active_${each}`,
  `nodejs_active_${each}_total`,
])

/**
 * The metrics endpoint of this process, including default metrics of Node. Values are read only
 * during a scrape.
 */
export class Scrape {
  readonly #registry = new Registry()
  readonly #reads: (() => Promise<void>)[] = []
  #reading: Promise<string> | undefined

  constructor() {
    collectDefaultMetrics({ register: this.#registry })
    for (const name of LISTS) this.#registry.removeSingleMetric(name)
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  /**
   * Adds metrics that are read from `source` at each scrape. If `source` throws, they are omitted.
   * Names must be unique.
   */
  add<Source>(metrics: readonly Metric<Source>[], source: () => Source | Promise<Source>): this {
    const reported = metrics.map((metric) => ({
      metric,
      as: new ReportedMetric(metric, this.#registry),
    }))
    this.#reads.push(async () => {
      for (const { as } of reported) as.samples = []
      const now = await source()
      for (const { metric, as } of reported) as.samples = samplesOf(metric, now)
    })
    return this
  }

  /** Returns all metrics in Prometheus' text format. Simultaneous callers share the result. */
  text(): Promise<string> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined
    })
    return this.#reading
  }

  async #read(): Promise<string> {
    await Promise.allSettled(this.#reads.map((read) => read()))
    return this.#registry.metrics()
  }
}

/** A metric of any type that returns the samples last read. */
class ReportedMetric extends Gauge {
  /** The registry writes this type into its output. */
  readonly type: string
  samples: readonly Sample[] = []

  constructor({ name, help, type }: Metric<never>, registry: Registry) {
    super({ name, help, registers: [registry] })
    this.type = type
  }

  override async get() {
    return { ...(await super.get()), values: [...this.samples] }
  }
}

/** One line of Prometheus' text format. */
interface Sample {
  readonly metricName: string
  readonly labels: Record<string, string>
  readonly value: number
}

/**
 * Converts a metric to lines for Prometheus: one per value, and for a histogram one per bound plus
 * sum and count.
 */
function samplesOf<Source>(metric: Metric<Source>, source: Source): Sample[] {
  const { name } = metric
  if (metric.type === 'histogram') {
    const read = metric.read(source)
    const readings = 'counts' in read ? [[{}, read] as const] : read
    return readings.flatMap(([labels, took]) => histogramSamples(name, labels, took))
  }
  const read = metric.read(source)
  if (read === undefined) return []
  const readings = typeof read === 'number' ? [[{}, read] as const] : read
  return readings.map(([labels, value]) => ({ metricName: name, labels: { ...labels }, value }))
}

function histogramSamples(name: string, labels: Labels, took: Took): Sample[] {
  let sum = 0
  const buckets = took.counts.map((count, bucket) => {
    sum += count
    const le = String(took.bounds[bucket] ?? '+Inf')
    return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: sum }
  })
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels: { ...labels }, value: took.sumSeconds },
    { metricName: `${name}_count`, labels: { ...labels }, value: sum },
  ]
}
