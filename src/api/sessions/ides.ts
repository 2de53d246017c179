import { z } from 'zod'
import type { Ides } from '../../ides/ides.ts'
import { IDE_NAMES } from '../../config/ide-names.ts'
import type { Api } from '../api.ts'

export interface IdeDeps {
  readonly ides: Pick<Ides, 'list' | 'linkProblem'>
}

const ideResponse = z
  .object({
    name: z.enum(IDE_NAMES),
    title: z.string().describe('Display name.'),
    state: z.enum(['installed', 'installing', 'missing', 'failed']),
    version: z.string().nullable().describe('Version of the IDE, if installed.'),
    step: z.string().nullable().describe('Current step of the installation.'),
    percent: z.number().nullable().describe('Progress of the installation, 0 to 100.'),
    message: z.string().nullable().describe('Why the IDE is missing or failed.'),
    mend: z.string().nullable().describe('The command that fixes it.'),
  })
  .meta({ id: 'Ide', description: 'An IDE and its installation state.' })

/** All IDEs, for the API and its event `ides`. */
export const idesResponse = z.object({ items: z.array(ideResponse) })

const listResponse = idesResponse.extend({
  linkProblem: z
    .string()
    .nullable()
    .describe('What the server lacks for links that open a repository.'),
})

/** Lists the IDEs and the progress of their installation. */
export function ideRoutes(api: Api, { ides }: IdeDeps): void {
  api.add(
    'read',
    {
      id: 'listIdes',
      method: 'get',
      path: '/ides',
      summary: 'List the IDEs and their installation state',
      responses: { 200: { description: 'All IDEs.', body: listResponse } },
    },
    async () => ({
      status: 200,
      body: { items: await ides.list(), linkProblem: await ides.linkProblem() },
    }),
  )
}
