import { z } from 'zod'
import { shownFigures, USAGE_KEYS } from '../../database/history/usage-report.ts'
import { visibleText } from '../../log/visible-text.ts'
import { textOrNull } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { csvLine } from './history-csv.ts'

const figures = {
  users: z.int().describe('Number of users with sessions or jobs.'),
  sessionHours: z.number().describe('How long sessions ran after they were ready.'),
  jobHours: z.number().describe('How long jobs ran after their start.'),
  cpuHours: z.number().describe('Measured processor time.'),
  memoryGibHours: z.number().describe('Measured memory in GiB, times hours.'),
  gpuHours: z.number().describe('Requested GPUs, times hours.'),
  busyGpuHours: z.number().describe('Measured use of the GPUs that the nodes assign.'),
}

/** The usage in some months. */
export const usageResponse = z
  .object({
    by: z.enum(USAGE_KEYS),
    from: z.string().describe('The first month.'),
    to: z.string().describe('The last month.'),
    items: z
      .array(
        z.object({
          name: textOrNull.describe(
            'The user, group or month; null for the users without a group.',
          ),
          ...figures,
        }),
      )
      .describe(
        'Sorted by name. A run counts fully in each group that its user had when it began.',
      ),
    total: z.object(figures).describe('Counts each user once.'),
  })
  .meta({ id: 'UsageReport', description: 'The usage in some months, by user, group or month.' })

export type UsageJson = DeepReadonly<z.output<typeof usageResponse>>

/** Formats the rows of a report as a CSV file. */
export function usageCsv({ by, items, total }: UsageJson): string {
  const columns = ['users', ...shownFigures(total)] as const
  const rows = items.map((row) => [
    row.name && visibleText(row.name),
    ...columns.map((column) => row[column]),
  ])
  return `\ufeff${[[by, ...columns], ...rows].map((cells) => csvLine(cells)).join('')}`
}
