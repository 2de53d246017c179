import t from 'tap'
import { addressesIn } from '../../../src/config/networks.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { manifests } from './fixtures/chart.ts'
import { configOf, named } from './fixtures/objects.ts'

interface Rule {
  readonly to?: readonly {
    readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] }
    readonly podSelector?: {
      readonly matchExpressions: readonly { key: string; operator: string; values: string[] }[]
    }
  }[]
  readonly ports?: readonly { protocol: string; port?: number; endPort?: number }[]
}

/** An address, or the labels of a pod. */
type Target = string | Readonly<Record<string, string>>

/** Returns a function that evaluates the rendered policy for a TCP connection. It sends nothing. */
function egressOf(values: object): (target: Target, port: number) => boolean {
  const { spec } = named(manifests(values), 'NetworkPolicy', 'atelier-sessions-egress')
  const { egress } = spec as { egress: readonly Rule[] }
  return (target, wanted) =>
    egress.some(({ to, ports }) => {
      const hasPort = ports?.some(
        ({ protocol, port = 1, endPort = port }) =>
          protocol === 'TCP' && port <= wanted && wanted <= endPort,
      )
      return (hasPort ?? true) && (to?.some((peer) => isPeer(peer, target)) ?? true)
    })
}

function isPeer({ ipBlock, podSelector }: NonNullable<Rule['to']>[number], target: Target) {
  if (typeof target !== 'string') {
    return podSelector?.matchExpressions.every(
      ({ key, operator, values }) => values.includes(target[key] ?? '') === (operator === 'In'),
    )
  }
  if (ipBlock?.cidr.includes(':') !== target.includes(':')) return false
  return addressesIn([ipBlock.cidr])(target) && !addressesIn(ipBlock.except ?? [])(target)
}

const podOf = (component: string, instance = 'atelier') => ({
  'app.kubernetes.io/name': 'atelier',
  'app.kubernetes.io/instance': instance,
  'app.kubernetes.io/component': component,
})

t.test('by default, sessions may reach everything but metadata servers and the database', (t) => {
  const allows = egressOf({})
  t.notOk(allows('169.254.169.254', 80))
  t.notOk(allows('fd00:ec2::254', 80))
  t.notOk(allows(podOf('postgres'), 5432))
  t.ok(allows('169.254.169.254', 53), 'some clouds have their DNS server there')
  t.ok(allows(podOf('node'), 8787))
  t.ok(allows(podOf('postgres', 'other'), 5432))
  t.ok(allows('192.0.2.7', 5432))
  t.ok(allows('2001:db8::7', 443))
  t.end()
})

t.test('a database without a known address is closed by its port', (t) => {
  for (const [externalDatabase, port] of [
    [{ existingSecret: 'database' }, 5432],
    [{ url: 'postgres://atelier:a:1@b@db.example.com:6432/atelier?x=y:1' }, 6432],
  ] as const) {
    const allows = egressOf({ externalDatabase })
    const open = [port - 1, port, port + 1].map((each) => allows('192.0.2.7', each))
    t.strictSame(open, [true, false, true])
    t.notOk(allows({ app: 'database' }, port))
  }
  t.end()
})

t.test('every server of a database with several hosts is closed', (t) => {
  for (const url of [
    'postgres://atelier:a,b@one:15432,[2001:db8::7],two:6432,three:6433/atelier',
    'postgres:///atelier?host=one,2001:db8::7,two,three&port=15432,5432,6432,6433',
  ]) {
    const allows = egressOf({ externalDatabase: { url } })
    const ports = [5432, 6431, 6432, 6433, 6434, 15_431, 15_432, 15_433]
    t.strictSame(
      ports.filter((port) => !allows('192.0.2.7', port)),
      [6432, 6433, 15_432],
    )
    t.notOk(allows('2001:db8::7', 5432))
  }
  t.end()
})

t.test('a database with a known address leaves other databases open', (t) => {
  const byUrl = egressOf({ externalDatabase: { url: 'postgres://[2001:db8::7]:5432/atelier' } })
  t.strictSame([byUrl('2001:db8::7', 5432), byUrl('2001:db8::8', 5432)], [false, true])
  const sessionEgress = {
    databaseAddresses: ['192.0.2.7'],
    blocked: ['198.51.100.0/24'],
    allowed: [{ to: [{ ipBlock: { cidr: '198.51.100.9/32' } }] }],
  }
  const externalDatabase = { existingSecret: 'database' }
  const allows = egressOf({ externalDatabase, networkPolicy: { sessionEgress } })
  const addresses = ['192.0.2.7', '192.0.2.8', '198.51.100.8', '198.51.100.9', '169.254.169.254']
  t.strictSame(
    addresses.filter((address) => allows(address, 5432)),
    ['192.0.2.8', '198.51.100.9'],
  )
  t.end()
})

t.test('an HTTPRoute leads to the site and its web apps, without a time limit', (t) => {
  const all = manifests({
    httpRoute: { enabled: true, host: 'a.example.com', parentRefs: [{ name: 'public' }] },
    config: { routing: { app_domain: 'apps.example.com' } },
  })
  t.match(
    named(all, 'HTTPRoute')['spec'],
    strictly({
      parentRefs: [{ kind: 'Gateway', name: 'public' }],
      hostnames: ['a.example.com', '*.apps.example.com'],
      rules: [{ backendRefs: [{ name: 'atelier', port: 8787 }], timeouts: { request: '0s' } }],
    }),
  )
  t.equal(configOf(t, all).routing.public_url, 'https://a.example.com')
  t.end()
})

t.test('Traefik learns where TLS is used', (t) => {
  const all = manifests({
    ingress: { enabled: true, controller: 'traefik', tlsSecret: 'site' },
    config: { server: { certificate_file: '/etc/atelier/secrets/site.pem' } },
  })
  t.strictSame(named(all, 'Ingress').metadata['annotations'], {
    'traefik.ingress.kubernetes.io/router.tls': 'true',
  })
  t.strictSame(named(all, 'Service').metadata['annotations'], {
    'traefik.ingress.kubernetes.io/service.serversscheme': 'https',
  })
  t.end()
})
