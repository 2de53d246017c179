import t from 'tap'
import {
  chooseGossipAddress,
  type OwnAddresses,
  ownUrl,
  withPort,
} from '../../src/nodes/own-addresses.ts'

const known: OwnAddresses = {
  configured: undefined,
  host: '0.0.0.0',
  port: 8787,
  scheme: 'http',
  hostname: 'node-1',
  interfaces: ['10.0.0.1', 'fd00::1'],
  resolved: [['10.0.0.1']],
  toDatabase: '10.0.0.1',
}

const cases: [says: string, changes: Partial<OwnAddresses>, expected: string | RegExp][] = [
  ['the configured URL', { configured: 'https://n1.example.com' }, 'https://n1.example.com'],
  [
    'the configured URL, even if it listens on loopback',
    { configured: 'http://a:1', host: '127.0.0.1' },
    'http://a:1',
  ],
  ['the only address on which it listens', { host: '10.0.0.1' }, 'http://10.0.0.1:8787'],
  ['the only IPv6 address on which it listens', { host: 'fd00::1' }, 'http://[fd00::1]:8787'],
  ['an HTTPS URL if nodes use TLS', { scheme: 'https', port: 8788 }, 'https://node-1:8788'],
  [
    'its host name, if it resolves to this node',
    { resolved: [['10.0.0.1'], ['fd00::1']] },
    'http://node-1:8787',
  ],
  [
    'its address, if a peer cannot resolve its host name',
    { resolved: [['10.0.0.1'], []] },
    'http://10.0.0.1:8787',
  ],
  [
    'its address, if its host name leads to another server',
    { resolved: [['10.0.0.1'], ['10.0.0.9']] },
    'http://10.0.0.1:8787',
  ],
  [
    "its address, if its host name resolves to Debian's 127.0.1.1",
    { resolved: [['127.0.1.1']] },
    'http://10.0.0.1:8787',
  ],
  [
    'its address, if its host name also leads to other servers',
    { resolved: [['10.0.0.1', '10.0.0.2']] },
    'http://10.0.0.1:8787',
  ],
  [
    'an error if it listens only on loopback',
    { host: '127.0.0.1' },
    /server\.host is 127\.0\.0\.1/,
  ],
  [
    'an error if it listens only on localhost',
    { host: 'localhost' },
    /Set server\.host to "0\.0\.0\.0"/,
  ],
  [
    'an error behind network address translation',
    { resolved: [[]], toDatabase: '192.0.2.7' },
    /Set node\.url/,
  ],
  [
    'an error with a local database and an unknown host name',
    { resolved: [[]], toDatabase: undefined },
    /Set node\.url/,
  ],
]

for (const [says, changes, expected] of cases) {
  t.test(`the URL of a node: ${says}`, (t) => {
    const decide = () => ownUrl({ ...known, ...changes }).url
    if (typeof expected === 'string') t.equal(decide(), expected)
    else t.throws(decide, { message: expected })
    t.end()
  })
}

t.test('the actual port replaces only port 0', async (t) => {
  t.equal(withPort('http://node-1:0', 4711), 'http://node-1:4711')
  t.equal(withPort('https://node-1', 4711), 'https://node-1')
  t.equal(withPort('http://[fd00::1]:0', 1), 'http://[fd00::1]:1')
})

t.test('chooses the addresses for gossip', async (t) => {
  const interfaces = ['127.0.0.1', '10.0.0.1', 'fd00::1']
  const cases: [
    configured: string | undefined,
    reached: string[],
    bind: string,
    advertise: string,
  ][] = [
    [undefined, ['10.0.0.1'], '10.0.0.1', '10.0.0.1'],
    [undefined, ['192.0.2.1', '10.0.0.1'], '10.0.0.1', '10.0.0.1'],
    [undefined, ['192.0.2.1'], '0.0.0.0', '192.0.2.1'],
    [undefined, ['2001:db8::1'], '::', '2001:db8::1'],
    ['fd00::1', ['10.0.0.1'], 'fd00::1', 'fd00::1'],
    ['0.0.0.0', ['10.0.0.1'], '0.0.0.0', '10.0.0.1'],
    ['10.0.0.1', [], '10.0.0.1', '10.0.0.1'],
  ]
  for (const [configured, reached, bind, advertise] of cases) {
    t.strictSame(chooseGossipAddress({ configured, reached, interfaces }), { bind, advertise })
  }
  t.throws(
    () => chooseGossipAddress({ configured: undefined, reached: [], interfaces }),
    /gossip\.host/,
  )
})
