// Checks the format of the pages whose steps the long tests run on real servers.
import { spawnSync } from 'node:child_process'
import t from 'tap'
import { stepsOf } from '../fixtures/clients/follow-page.ts'
import { INSTALLATION_PAGES } from '../fixtures/hosts/installation.ts'
import { pageNamed } from '../docs/fixtures/pages.ts'

/** The pages for running a cluster, with the servers that each names. */
const OPERATION_PAGES = {
  'nodes.md': ['database', 'node-1', 'node-2', 'balancer', 'workstation'],
  'upgrade.md': ['node-1', 'node-2', 'balancer'],
  'backup.md': ['node-1', 'node-2'],
  'keys.md': ['database', 'node-1', 'node-2'],
} as const

for (const [page, servers] of Object.entries({ ...INSTALLATION_PAGES, ...OPERATION_PAGES })) {
  t.test(`${page}: each block names its servers and is a valid shell script`, async (t) => {
    const steps = stepsOf(pageNamed(page))
    t.ok(steps.length > 2)
    t.same(
      new Set(steps.flatMap((step) => step.servers)),
      new Set(servers),
      'the page has steps for each of these servers and for no other',
    )
    // Each server runs all its blocks in one shell.
    for (const server of servers) {
      const input = steps
        .filter((step) => step.servers.includes(server))
        .map(({ commands }) => commands)
        .join('')
      const { status, stderr } = spawnSync('bash', ['-n'], { input, encoding: 'utf8' })
      t.same([status, stderr], [0, ''], server)
    }
  })
}
