import type { Metric } from './metric.ts'

interface BuildSource {
  readonly version: string
}

export const BUILD_METRICS: readonly Metric<BuildSource>[] = [
  {
    name: 'atelier_build_info',
    type: 'gauge',
    help: 'Always 1. The label contains the running version of Atelier.',
    labels: ['version'],
    read: ({ version }) => [[{ version }, 1]],
  },
]
