import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import t from 'tap'
import { SwimMembership } from '../../../cluster/index.ts'
import { failed, inVirtualTime } from '../../cluster/cluster-of.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'

// Inside the project, where it finds the packages.
const outfile = fileURLToPath(new URL('../../../.tap/released-gossip.mjs', import.meta.url))
await build({
  entryPoints: [join(LAST_RELEASE.program, '../../../cluster/index.ts')],
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'esm',
  outfile,
})
const released = (await import(outfile)) as { SwimMembership: typeof SwimMembership }

for (const versions of ['old old old old new', 'new old new old new', 'old new new new old']) {
  t.test(
    `members of the last release and of this version gossip together: ${versions}`,
    async (t) => {
      await inVirtualTime(async (cluster, time, network) => {
        cluster.hasTcp = true
        for (const [at, version] of versions.split(' ').entries()) {
          cluster.implementation = version === 'old' ? released.SwimMembership : SwimMembership
          await cluster.start(`n${at}`)
        }
        await time.until(() => cluster.agrees())
        network.loss = 0.2
        for (const member of cluster.all) member.updateMeta({ sessions: 7 })
        await time.pass(30_000)
        network.loss = 0
        t.strictSame(cluster.deaths, [], 'packet loss kills no member')
        t.ok(cluster.all.every((each) => each.members().every(({ meta }) => meta.sessions === 7)))

        network.stalled.add(cluster.addressOf('n1'))
        await time.pass(9000)
        network.stalled.clear()
        await time.until(() => cluster.agrees())
        t.strictSame(cluster.deaths, [], 'no member takes a stall for a death')

        cluster.kill('n2')
        void cluster.members.get('n3')?.leave()
        cluster.members.delete('n3')
        await time.pass(10_000)
        cluster.implementation = SwimMembership
        await cluster.start('n5')
        await time.pass(1000)
        for (const member of cluster.all) {
          t.strictSame([failed(member), member.get('n3')], [['n2'], undefined], member.local.name)
          t.equal(member.counts().rejected.malformed, 0)
        }
      })
    },
  )
}
