import { Durations } from '../../system/durations.ts'
import { by, type Metric, type Reading, type Took } from './metric.ts'

const PLANES = ['control', 'sessions'] as const
const HOPS = ['here', 'other-node'] as const

/** The data for metrics of requests and WebSockets. */
export interface TrafficSource {
  readonly responses: readonly Reading<Took>[]
  readonly webSockets: { readonly open: number; readonly opened: number; readonly refused: number }
}

export const TRAFFIC_METRICS: readonly Metric<TrafficSource>[] = [
  {
    name: 'atelier_http_answer_duration_seconds',
    type: 'histogram',
    help: 'Time from the arrival of a request until its response began. The count is the number of requests. Labels: plane (control: pages and API; sessions: traffic to IDEs), hop (here, or forwarded to another node, which counts the request again) and status class. IDEs delay some responses on purpose.',
    labels: ['plane', 'hop', 'status'],
    read: ({ responses }) => responses,
  },
  {
    name: 'atelier_websockets',
    type: 'gauge',
    help: 'Open WebSockets of browsers to sessions through this node, including forwarded ones.',
    read: ({ webSockets }) => webSockets.open,
  },
  {
    name: 'atelier_websocket_upgrades_total',
    type: 'counter',
    help: 'WebSocket requests that were opened or refused. Many refused and no opened ones indicate a load balancer that does not forward upgrades.',
    labels: ['outcome'],
    read: ({ webSockets: { opened, refused } }) => by('outcome', { opened, refused }),
  },
]

/** Measures the time until responses begin, with minimal cost per request. */
export class ResponseTimes {
  /** By plane, hop and the first digit of the status. */
  readonly #times = PLANES.map(() => HOPS.map((): (Durations | undefined)[] => []))

  /** Counts a response that began after `ms`. `hop` tells whether another node has answered. */
  add(
    plane: (typeof PLANES)[number],
    hop: (typeof HOPS)[number],
    status: number,
    ms: number,
  ): void {
    const times = this.#times[PLANES.indexOf(plane)]?.[HOPS.indexOf(hop)] ?? []
    const statusClass = Math.trunc(status / 100)
    const durations = (times[statusClass] ??= new Durations())
    durations.add(ms / 1000)
  }

  /** Returns all measurements by plane, hop and status class, such as `2xx`. */
  all(): readonly Reading<Took>[] {
    return PLANES.flatMap((plane, at) =>
      HOPS.flatMap((hop, next) =>
        (this.#times[at]?.[next] ?? []).flatMap((times, status): Reading<Took>[] =>
          times === undefined ? [] : [[{ plane, hop, status: `${status}xx` }, times]],
        ),
      ),
    )
  }
}
