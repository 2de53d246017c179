import type { Upstreams } from '../upstream/upstream.ts'
import type { Workplace } from '../workplace.ts'
import { startAtelier, startEarlier } from './atelier.ts'
import { balanced } from './balanced.ts'
import { startConfigurableHttpProxy } from './configurable-http-proxy.ts'
import type { Contender, ContenderName, StartContender } from './contender.ts'
import { startFloor, startTwoFloors } from './floor.ts'
import { startNginx } from './nginx.ts'
import { startPlugin } from './plugin.ts'
import { startRemote } from './remote.ts'
import { startTwoHops } from './two-hops.ts'

const START: Readonly<Record<ContenderName, StartContender>> = {
  atelier: startAtelier,
  'two-hops': startTwoHops,
  floor: startFloor,
  'two-floors': startTwoFloors,
  remote: startRemote,
  earlier: startEarlier,
  'configurable-http-proxy': startConfigurableHttpProxy,
  nginx: startNginx,
  plugin: startPlugin,
  'nginx-atelier': balanced('nginx', 'atelier'),
  'nginx-earlier': balanced('nginx', 'earlier'),
  'nginx-hub': balanced('nginx', 'hub'),
  'haproxy-atelier': balanced('haproxy', 'atelier'),
  'haproxy-earlier': balanced('haproxy', 'earlier'),
  'haproxy-hub': balanced('haproxy', 'hub'),
  direct: (_workplace, { files, echo }) =>
    Promise.resolve({
      name: 'direct',
      program: undefined,
      headers: {},
      portOf: (id) => (id === files.id ? files.port : echo.port),
    }),
}

/** The contenders of a run. Each starts when it is first used. */
export class Contenders {
  readonly upstreams: Upstreams
  readonly #workplace: Workplace
  readonly #running = new Map<ContenderName, Contender>()

  constructor(deps: { workplace: Workplace; upstreams: Upstreams }) {
    this.#workplace = deps.workplace
    this.upstreams = deps.upstreams
  }

  /** Returns these contenders, and starts them if necessary. */
  async get(names: readonly ContenderName[]): Promise<readonly Contender[]> {
    const contenders: Contender[] = []
    for (const name of names) {
      const running =
        this.#running.get(name) ?? (await START[name](this.#workplace, this.upstreams))
      this.#running.set(name, running)
      contenders.push(running)
    }
    return contenders
  }

  /** Stops all contenders. `get` starts them again. */
  stop(): void {
    for (const { program } of this.#running.values()) program?.stop()
    this.#running.clear()
  }
}
