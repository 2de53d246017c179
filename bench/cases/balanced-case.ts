import { sessionsOf } from '../contenders/balanced.ts'
import type { Contender } from '../contenders/contender.ts'
import { runEcho } from '../load/echo-load.ts'
import { runWrk } from '../load/wrk.ts'
import { SMALL_BYTES } from '../upstream/upstream.ts'
import type { BenchCase } from './bench-case.ts'
import { comparison } from './compared.ts'
import { inRounds, inStarts } from './rounds.ts'

const BALANCERS = ['nginx', 'haproxy'] as const
/** For each of three sessions. */
const CONNECTIONS = 16

interface Load {
  readonly port: number
  readonly id: string
  readonly headers: Contender['headers']
  readonly seconds: number
}

const LOADS = {
  http: async ({ port, id, ...load }: Load) => {
    const url = `http://127.0.0.1:${port}/s/${id}/small`
    const result = await runWrk({ ...load, url, connections: CONNECTIONS, bodyBytes: SMALL_BYTES })
    return { count: result.requests, seconds: result.durationUs / 1e6 }
  },
  echo: async ({ id, ...load }: Load) => {
    const path = `/s/${id}/echo`
    const result = await runEcho({ ...load, path, connections: CONNECTIONS, payloadBytes: 200 })
    return { count: result.messages, seconds: result.seconds }
  },
}

/** Measures small requests or WebSocket messages through each load balancer, to sessions on three nodes. */
export function balancedCase(kind: keyof typeof LOADS): BenchCase {
  const name = `balanced-${kind}`
  const peers = ['earlier', 'hub'] as const
  const names = BALANCERS.flatMap((balancer) =>
    (['atelier', ...peers] as const).map((what) => `${balancer}-${what}` as const),
  )
  return {
    name,
    async run(context) {
      const { files, echo } = context.contenders.upstreams
      const inTurns = kind === 'http' ? inStarts : inRounds
      const series = await inTurns(context, names, async (contender, seconds) => {
        const results = await Promise.all(
          sessionsOf(kind === 'http' ? files : echo).map(async (id) => {
            const [port, headers] = [contender.portOf(id), await browserHeaders(contender, id)]
            return LOADS[kind]({ port, id, headers, seconds })
          }),
        )
        const count = results.reduce((sum, each) => sum + each.count, 0)
        const perSecond = results.reduce((sum, each) => sum + each.count / each.seconds, 0)
        return { count, sample: { perSecond } }
      })
      const figures = BALANCERS.flatMap((balancer) =>
        peers.flatMap((peer) =>
          comparison(
            series,
            `${balancer} compared with ${peer}`,
            `${balancer}-atelier`,
            `${balancer}-${peer}`,
          ),
        ),
      )
      const title = `${name}: 200 bytes through a load balancer, on ${3 * CONNECTIONS} connections`
      return {
        benchmark: name,
        title,
        unit: kind === 'http' ? 'requests' : 'messages',
        series,
        figures,
      }
    },
  }
}

/** Returns the headers of a browser that has opened the session, with the cookies that it got. */
async function browserHeaders({ portOf, headers }: Contender, id: string) {
  const response = await fetch(`http://127.0.0.1:${portOf(id)}/s/${id}/small`, { headers })
  await response.arrayBuffer()
  const given = response.headers.getSetCookie().map((cookie) => cookie.split(';')[0])
  return given.length === 0 ? headers : { cookie: [headers['cookie'], ...given].join('; ') }
}
