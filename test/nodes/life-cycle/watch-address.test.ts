import t from 'tap'
import { WatchAddress } from '../../../src/nodes/life-cycle/watch-address.ts'

const [OLD, NEW, OTHER] = ['10.0.0.1', '10.0.0.2', '172.17.0.1']

interface Scene {
  /** The addresses of the server after the change. */
  readonly now: readonly string[]
  readonly url?: string
  readonly host?: string
  /** The addresses of the host in `url`. */
  readonly resolved?: readonly string[]
}

const CASES: Record<string, readonly [Scene, restarts: boolean, problem: RegExp | undefined]> = {
  'gets a further address': [{ now: [OLD, NEW, OTHER] }, false, undefined],
  'gets a new address': [{ now: [NEW, OTHER] }, true, /lost its address 10\.0\.0\.1\.$/],
  'is unplugged': [{ now: [OTHER] }, false, /lost its address/],
  'gets only an IPv6 address': [{ now: ['fe80::1'] }, false, /lost its address/],
  'has the old address in server.host': [{ now: [NEW], host: OLD }, false, /correct server\.host/],
  'has the old address in node.url': [
    { now: [NEW], url: `http://${OLD}:1`, resolved: [OLD] },
    false,
    /correct node\.url/,
  ],
  'has a name in node.url that has followed': [
    { now: [NEW], url: 'http://a:1', resolved: [NEW] },
    true,
    /lost its address/,
  ],
}

for (const [title, [scene, restarts, problem]] of Object.entries(CASES)) {
  t.test(`the node ${restarts ? 'restarts' : 'stays'} if its server ${title}`, async (t) => {
    const { now, url, host = '0.0.0.0', resolved = [] } = scene
    let addresses: readonly string[] = [OLD, OTHER]
    const errors: Error[] = []
    const watch = new WatchAddress({
      address: OLD,
      config: { node: { url }, server: { host }, gossip: {} },
      interfaces: () => addresses,
      resolve: async () => resolved,
      restart: (error) => void errors.push(error),
    })
    addresses = now
    await watch.run()
    t.equal(errors.length, Number(restarts))
    if (problem === undefined) t.equal(watch.problem(), undefined)
    else t.match(watch.problem(), problem)
  })
}
