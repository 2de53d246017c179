import { z } from 'zod'
import type { Limits } from '../../placement/limits.ts'
import { isFinal } from '../../placement/session-state.ts'
import { ideName } from './ide-name.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

const ofSession = (what: string) =>
  z.number().nullable().describe(`${what} that a session can use; null for unlimited.`)

const limitsResponse = z
  .object({
    sessions: z.object({
      used: z.int().describe('Your sessions that have not ended, on all nodes.'),
      most: z.int().nullable().describe('Your limit; null for unlimited.'),
    }),
    cpus: ofSession('Processors'),
    memoryBytes: ofSession('Memory'),
    processes: ofSession('Processes and threads'),
    openFiles: z.int().nullable().describe('Open files per process; null for unlimited.'),
    nice: z.int().nullable().describe('Priority as in nice(1); null for none.'),
    ides: z.array(ideName).nullable().describe('The IDEs that you can start; null for all.'),
    ssh: z.boolean().describe('Whether you can connect to your sessions with SSH.'),
    sshForwarding: z.boolean().describe('Whether SSH can forward ports for you.'),
    stopIdleAfterSeconds: z
      .number()
      .describe(
        'A session is stopped after this idle time; 0 means never. The default is shorter with a GPU or on an external cluster.',
      ),
    maximumAgeSeconds: z.number().describe('A session is stopped at this age; 0 means never.'),
  })
  .meta({ id: 'Limits', description: 'Your limits and current use.' })

export type LimitsJson = DeepReadonly<z.input<typeof limitsResponse>>

export interface UserLimitDeps {
  readonly userLimits: Pick<Limits, 'of' | 'idleLimitsOf'>
  readonly sessions: Pick<Sessions, 'listSessions'>
}

const getLimits = {
  id: 'getLimits',
  method: 'get',
  path: '/limits',
  summary: 'Get your limits and current use',
  responses: { 200: { description: 'Your limits.', body: limitsResponse } },
} as const

/** `GET /limits`: the user's limits and current use. */
export function limitRoutes(api: Api, { userLimits, sessions }: UserLimitDeps): void {
  api.add('read', getLimits, async ({ user }) => {
    const limits = await userLimits.of(user)
    const { cpus, memoryBytes, processes, openFiles, nice, ides } = limits
    const { stopIdleAfter, maximumAge } = userLimits.idleLimitsOf(user)
    const used = sessions.listSessions(user).filter(({ state }) => !isFinal(state)).length
    return {
      status: 200,
      body: {
        sessions: { used, most: limits.sessions },
        cpus,
        memoryBytes,
        processes,
        openFiles,
        nice,
        ides,
        ssh: limits.ssh !== false,
        sshForwarding: limits.ssh !== false && limits.sshForwarding !== false,
        stopIdleAfterSeconds: stopIdleAfter / 1000,
        maximumAgeSeconds: maximumAge / 1000,
      },
    }
  })
}
