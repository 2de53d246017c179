import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { auditEntries } from '../../fixtures/audit.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { newToken } from '../../fixtures/identity/user-access.ts'
import { untilOwnResponses } from '../../fixtures/releases/own-answers.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'

const released = LAST_RELEASE.program

t.test('this version and the last release keep one audit log, which both verify', async (t) => {
  const cluster = await startTestCluster(t, { nodes: 2, program: released })
  const [old, next] = cluster.nodes as [TestNode, TestNode]
  const user = await cluster.signIn(old)
  await newToken(user.at(old.address), ['read'])
  await next.change(BUILT_PROGRAM)
  await untilOwnResponses(user.at(next.address))
  for (const node of [old, next]) await newToken(user.at(node.address), ['read'])

  const entries = await auditEntries(user.at(old.address), { action: 'token.created' }, 3)
  // Either node may have moved the entry to the log.
  const origins = entries.map(({ user: owner, actor, address, details }) => [
    actor === owner,
    address ?? details['address'],
    details['means'],
  ])
  t.strictSame(origins, Array(3).fill([true, '127.0.0.1', 'browser']))
  for (const program of [released, BUILT_PROGRAM]) {
    const args = [program, 'audit', 'verify', '--config', join(old.directory, 'atelier.toml')]
    const { exitCode, all } = await execa(process.execPath, args, { reject: false, all: true })
    t.equal(exitCode, 0, all)
  }
})
