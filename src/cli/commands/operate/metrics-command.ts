import { Command } from 'commander'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { print, textTable } from '../../print.ts'

export function metricsCommand(context: CliContext): Command {
  const list = describe(withJson(new Command('list')), {
    summary: 'list the metrics of a node',
    description:
      'Lists each metric with its type, labels and meaning. A node also has the standard metrics of processes and Node.js (process_…, nodejs_…). Atelier need not be running.',
    examples: [
      ['atelier metrics list', 'as a table'],
      ['atelier metrics list --json', 'for programs'],
    ],
  }).action(async (options: JsonOption) => {
    const { ALL_METRICS } = await import('../../../monitoring/metrics/all-metrics.ts')
    const items = ALL_METRICS.map(({ name, type, labels = [], help }) => ({
      name,
      type,
      labels,
      help,
    }))
    const rows = items.map(({ name, type, labels, help }) => [name, type, labels.join(', '), help])
    const text = textTable(['METRIC', 'TYPE', 'LABELS', 'MEANING'], rows)
    print(context, options, { text, json: { items } })
  })
  return new Command('metrics')
    .summary('list the metrics for Prometheus')
    .description('The metrics that Prometheus reads from /metrics of each node.')
    .addCommand(list)
}
