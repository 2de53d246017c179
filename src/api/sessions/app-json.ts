import { z } from 'zod'
import { APP_ICONS, appField, type AppTable } from '../../config/tables/apps-table.ts'
import { titleOfApp } from '../../ides/apps/chosen-app.ts'
import { textList } from '../response-fields.ts'

const least = z.number().nullable()

/** An app as users see it, without its command and variables. */
export const appResponse = z
  .object({
    name: z.string().describe('The value of `ide` for its sessions.'),
    title: z.string(),
    description: z.string().nullable(),
    kind: z.enum(['web', 'desktop']),
    icon: z.enum(APP_ICONS).describe('The icon if `iconUrl` is null.'),
    iconUrl: z.string().nullable(),
    clusters: textList.nullable().describe('The Launcher clusters that can run it; null for all.'),
    hasImage: z.boolean().describe('True if it has a container image of its own.'),
    least: z
      .object({ cpus: least, memoryMib: least, gpus: least })
      .describe('The resources that it needs.'),
    fields: z.array(appField).describe('What you can enter for a new session.'),
  })
  .meta({ id: 'App', description: 'A program of this site that runs as a session.' })

export type AppJson = Readonly<z.input<typeof appResponse>>

export function appJson(name: string, table: AppTable): AppJson {
  const { kind, icon, fields } = table
  return {
    name,
    title: titleOfApp({ name, table }),
    description: table.description ?? null,
    kind,
    icon: APP_ICONS.find((each) => each === icon) ?? (kind === 'desktop' ? 'desktop' : 'window'),
    iconUrl: icon?.startsWith('/') ? `/api/v1/apps/${name}/icon` : null,
    clusters: table.clusters ?? null,
    hasImage: table.image !== undefined,
    least: {
      cpus: table.least_cpus ?? null,
      memoryMib: table.least_memory_mib ?? null,
      gpus: table.least_gpus ?? null,
    },
    fields,
  }
}
