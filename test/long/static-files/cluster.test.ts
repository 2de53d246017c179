import { join } from 'node:path'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { until } from '../../fixtures/until.ts'
import { LAB_SCRIPT, scriptOfPage } from './page-script.ts'

/** An IDE, its page, and the address of its main script there. */
const IDES = [
  ['jupyterlab', 'lab', LAB_SCRIPT],
  ['vscode', '?folder=/', /src="([^"]+\/workbench\.js)"/],
  ['rstudio', '', /src="([^"]+\/rstudio\.nocache\.js)"/],
] as const

const cluster = await startTestCluster(t, { nodes: 1 })
const directory = join(await dataDirectory(t), 'no-ides')
const bare = await cluster.add('node-2', { ides: { directory } })
const [installed = bare] = cluster.nodes
const user = await cluster.signIn(installed)
const sessions = await Promise.all(IDES.map(([ide]) => user.start(ide)))
await bare.revive()
const atBare = user.at(bare.address)

for (const [at, [ide, page, script]] of IDES.entries()) {
  await t.test(`${ide} loads through a node that has no IDE`, async (t) => {
    const session = sessions[at]
    // The nodes make their offer as soon as gossip has told them of each other.
    const addressAt = (asking: ApiUser, wanted: RegExp) =>
      until(async () => {
        const address = await scriptOfPage(asking, `${session?.url}${page}`, script)
        return wanted.test(address) && address
      })
    const shared = await addressAt(user, /^\/ide-files\//)
    const content = await (await user.fetch(shared)).text()
    const redirect = await atBare.fetch(shared)
    t.equal(redirect.status, 307)
    const own = await addressAt(atBare, /^\/s\/~/)
    t.equal(redirect.headers.get('location'), own)
    // Without a referrer, the node also asks the user's sessions of the other IDEs.
    const response = await atBare.fetch(own, { redirect: 'follow' })
    t.equal(response.headers.get('cache-control'), 'private, max-age=31536000, immutable')
    t.ok((await response.text()) === content, 'the session has the same file')
  })
}
