import { z } from 'zod'
import type { SessionRuns } from '../../sessions/session-runs.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Usage } from '../../sessions/usage.ts'
import { textList } from '../response-fields.ts'
import type { Api } from '../api.ts'

export interface RunningDeps {
  readonly sessions: Pick<Sessions, 'findSession'>
  readonly runs: Pick<SessionRuns, 'running'>
  readonly usage: Pick<Usage, 'of'>
}

const runningResponse = z
  .object({
    notebooks: textList.describe(
      'Paths of the notebooks and consoles whose kernel is busy, as the IDE names them.',
    ),
    terminalPrograms: z
      .int()
      .nullable()
      .describe('Number of terminals in which a program runs; null if unknown.'),
  })
  .meta({ id: 'RunningCode', description: 'What runs in a session now, as far as it is known.' })

const getRunning = {
  id: 'getRunningCode',
  method: 'get',
  path: '/sessions/{id}/running',
  summary: 'Get what runs in a session now',
  params: { id: z.string() },
  errors: ['SESSION_NOT_FOUND', 'SESSION_MOVED', 'SESSION_LOST', 'NODE_UNREACHABLE'],
  atHolder: true,
  responses: { 200: { description: 'What a stop would end.', body: runningResponse } },
} as const

/** `GET /sessions/:id/running`: tells what runs in a session, before its owner stops it. */
export function runningRoutes(api: Api, { sessions, runs, usage }: RunningDeps): void {
  api.add('read', getRunning, async ({ user, params }) => {
    const session = await sessions.findSession(user, params.id)
    const notebooks = await runs.running(session, new AbortController().signal)
    const terminalPrograms = usage.of(session)?.terminalPrograms ?? null
    return { status: 200, body: { notebooks, terminalPrograms } }
  })
}
