import { chartSchema } from './chart-schema.ts'
import { commandLinePage } from './command-line-page.ts'
import { configurationPage } from './configuration-page.ts'
import { metricsPage } from './metrics-page.ts'

/** The files that are generated from the program, by their path from docs/. */
export const PAGES = {
  'reference/command-line.md': commandLinePage,
  'reference/configuration.md': configurationPage,
  'reference/metrics.md': metricsPage,
  '../helm/atelier/values.schema.json': chartSchema,
} as const satisfies Record<string, () => Promise<string> | string>
