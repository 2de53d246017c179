import { z } from 'zod'
import { versionJson } from '../../environments/language-version.ts'
import type { Versions } from '../../environments/versions.ts'
import { optionalText, textList, trueOrMissing } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { queryFlag } from '../request-fields.ts'

export interface VersionDeps {
  readonly versions: Pick<Versions, 'list' | 'addKernel'>
}

const versionResponse = z
  .object({
    id: z.string().describe('The identifier to use in requests.'),
    language: z.enum(['python', 'r']),
    version: z.string().describe('For example 3.12.1.'),
    label: z.string().describe('The name shown to users.'),
    kernel: z.boolean().describe('True if Jupyter can use it as a kernel.'),
    managed: trueOrMissing.describe(
      "True if pip refuses to install packages for it, because the system's package manager does that.",
    ),
    outsidePath: trueOrMissing.describe(
      'True for an R that is not in the PATH. Jupyter, VS Code and jobs use it only if it is chosen.',
    ),
    rstudioProblem: optionalText.describe('Why RStudio cannot run this R. Missing if it can.'),
    folders: textList
      .optional()
      .describe('The folders whose sessions use this environment, because it was chosen there.'),
    automaticIn: textList
      .optional()
      .describe(
        'The folders in and below which this version runs if none is chosen. The nearest folder counts. `~` is the home directory.',
      ),
  })
  .meta({ id: 'Version', description: 'A Python or R version for sessions.' })

/** The Python or R that a session or job runs, in the API. */
export const usedProgramResponse = z
  .object({
    language: z.enum(['python', 'r']),
    version: z.string().describe('For example 3.12.1.'),
    path: z.string().describe('The absolute path of the program.'),
  })
  .meta({ id: 'UsedProgram', description: 'The Python or R that a session or job runs.' })

const addKernel = {
  id: 'addKernel',
  method: 'post',
  path: '/versions/kernel',
  summary: 'Install ipykernel in a Python environment, so that Jupyter can use it',
  body: z
    .strictObject({
      id: z.string().min(1).max(1000).describe('The id of a Python from /versions.'),
    })
    .meta({ id: 'AddKernel', description: 'The Python that gets ipykernel.' }),
  errors: ['VERSION_UNUSABLE', 'LAUNCHER_UNAVAILABLE'],
  responses: { 200: { description: 'The Python, which has a kernel now.', body: versionResponse } },
} as const

/**
 * `GET /versions`: the Python and R versions that the user can choose. `rescan=true` searches
 * again. `POST /versions/kernel` adds ipykernel to a Python.
 */
export function versionRoutes(api: Api, { versions }: VersionDeps): void {
  api.add('sessions', addKernel, async ({ user, body }) => ({
    status: 200,
    body: versionJson(await versions.addKernel(user, body.id)),
  }))
  api.add(
    'read',
    {
      id: 'listVersions',
      method: 'get',
      path: '/versions',
      summary: 'List the Python and R versions for sessions',
      query: {
        rescan: queryFlag('`true` to search again instead of using results from the last minute.'),
      },
      errors: ['LAUNCHER_UNAVAILABLE'],
      responses: {
        200: {
          description: 'The complete list.',
          body: z.object({ items: z.array(versionResponse) }),
        },
      },
    },
    async ({ user, query }) => {
      const found = await versions.list(user, { rescan: query.rescan === 'true' })
      return { status: 200, body: { items: found.map(versionJson) } }
    },
  )
}
