import { spawn } from 'node:child_process'
import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { BUILT_PROGRAM, type TestNode } from '../../fixtures/cluster.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

t.test('the nginx upstreams follow the online nodes', async (t) => {
  const { nodes, user } = await sharedCluster()
  const [one, two, three] = nodes
  const hostOf = (node: TestNode) => new URL(node.address).host
  const hosts = { one: hostOf(one), two: hostOf(two), three: hostOf(three) }
  const nginx = await startNginx(t, { host: '127.0.0.1', nodes: [hosts.one] })
  const { body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', {
    name: 'balancer',
    scopes: ['admin'],
    expiresInDays: null,
  })

  const file = join(nginx.directory, 'conf.d/atelier-upstreams.conf')
  const program = join(nginx.directory, 'nginx')
  const config = join(nginx.directory, 'nginx.conf')
  await writeFile(program, `#!/bin/sh\nexec /usr/sbin/nginx -c "${config}" "$@"\n`)
  await chmod(program, 0o755)
  const watcher = spawn(
    process.execPath,
    [BUILT_PROGRAM, 'nginx', 'upstreams', '--watch', '--file', file, '--nginx', program],
    {
      stdio: ['ignore', 'inherit', 'pipe'],
      // The watcher is given one node and learns the others from it.
      env: { PATH: process.env['PATH'], ATELIER_ADDRESS: one.address, ATELIER_TOKEN: body.token },
    },
  )
  let log = ''
  watcher.stderr.on('data', (text) => (log += text))
  t.teardown(async () => {
    watcher.kill('SIGTERM')
    await until(() => watcher.exitCode !== null || watcher.signalCode !== null)
  })
  const knows = async (...expected: readonly string[]) => {
    const text = await readFile(file, 'utf8')
    const found = [...text.matchAll(/server (\S+) max_fails=1/g)].map(([, host]) => host)
    const once = [...expected].sort()
    return found.join() === [...once, ...once].join()
  }
  // nginx is reloaded slightly after the file was written.
  const answers = () => until(async () => (await fetch(`${nginx.address}/health`)).ok)

  await until(() => knows(hosts.one, hosts.two, hosts.three))
  t.ok(await answers(), 'nginx works with all nodes')

  await user.request('POST', '/api/v1/nodes/node-2/drain')
  await Promise.all([one.kill(), three.stop()])
  await until(() => knows(hosts.two))
  t.ok(await answers(), 'nginx works while only the drained node is online')

  const since = log.length
  await two.stop()
  await until(() => log.slice(since).includes('a node does not answer'))
  t.ok(await knows(hosts.two), 'the last file stays if no node responds')

  await one.start()
  await until(() => knows(hosts.one))
  t.ok(await answers(), 'nginx works after the restart of a node')
  await two.start()
  await until(() => knows(hosts.one, hosts.two))
  t.notMatch(log, body.token, 'the log does not contain the token')
  watcher.kill('SIGTERM')
  await until(() => watcher.exitCode !== null)
  t.equal(watcher.exitCode, 0)
})
