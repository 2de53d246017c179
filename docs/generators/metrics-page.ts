import { ALL_METRICS } from '../../src/monitoring/metrics/all-metrics.ts'

const INTRODUCTION = `# Metrics

<!-- Generated from src/monitoring/metrics/ by: npm run docs -->

Each node serves these metrics to Prometheus at \`/metrics\`, together with the standard metrics of Node.js, \`process_*\` and \`nodejs_*\`.
\`atelier metrics list\` prints the same list. [Monitoring](../administrators/monitoring.md) explains how to enable the metrics and lists the alerts.`

/** Returns the page docs/reference/metrics.md, with the type, labels and meaning of every metric. */
export function metricsPage(): string {
  const sections = ALL_METRICS.map(({ name, type, labels = [], help }) => {
    const by = labels.length === 0 ? '' : `, by ${labels.map((label) => `\`${label}\``).join(', ')}`
    return `- \`${name}\` (${type}${by}): ${help}`
  })
  return `${INTRODUCTION}\n\n${sections.join('\n')}\n`
}
