import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { startNginx } from '../../fixtures/network/nginx.ts'
import { testSshWork } from '../../fixtures/sessions/ssh-work.ts'

t.test('SSH through two nodes', async (t) => {
  const cluster = await startTestCluster(t, { nodes: 2, inheriting: true })
  const [entrance, holder] = cluster.nodes as [TestNode, TestNode]
  const user = await cluster.signIn(entrance)
  await untilAllSeeAll(user, cluster)
  const folder = await dataDirectory(t)
  await user.start('ssh', 'Active', { name: 'My Thesis', node: holder.name, folder })
  const laptop = await signedInLaptop(t, user)
  const { output, start } = laptop

  await testSshWork(t, laptop, 'my-thesis', async () => {
    for (const node of [entrance, holder]) {
      await node.kill()
      await node.start()
    }
  })

  await t.test('scp, sftp and git work', async (t) => {
    const far = await output('ssh my-thesis.atelier mktemp -d')
    t.teardown(() => output(`ssh my-thesis.atelier rm -rf ${far}`))
    const read = await output(`set -e
      echo one >a; scp a my-thesis.atelier:${far}/b; scp -O my-thesis.atelier:${far}/b c
      sftp -q -b - my-thesis.atelier <<<'get ${far}/b d' >/dev/null
      ssh my-thesis.atelier git init -q --bare -b main ${far}/r.git
      git init -q -b main r; git -C r -c user.name=x -c user.email=x@example.org commit -q --allow-empty -m two
      git -C r push -q my-thesis.atelier:${far}/r.git main; git clone -q my-thesis.atelier:${far}/r.git s
      cat c d; git -C s log --format=%s`)
    t.equal(read, 'one\none\ntwo')
  })

  for (const ide of ['jupyterlab', 'vscode', 'rstudio']) {
    await t.test(`a command runs in the folder and the environment of ${ide}`, async (t) => {
      const { id } = await user.start(ide, 'Active', { folder })
      const line = `atelier ssh ${id} -- 'pwd; atelier session list | grep -c ${id}'`
      t.equal(await output(line), `${folder}\n1`)
      await user.request('DELETE', `/api/v1/sessions/${id}`)
    })
  }

  await t.test(
    'behind nginx, a connection survives a drain and a restart of each node',
    async (t) => {
      const nodes = cluster.nodes.map(({ address }) => new URL(address).host)
      const nginx = await startNginx(t, { host: '127.0.0.1', nodes })
      const behind = await signedInLaptop(t, user, nginx.address)
      const echoes = [behind.start('ssh my-thesis.atelier cat'), start('ssh my-thesis.atelier cat')]
      const say = async (word: string) => {
        for (const echo of echoes) echo.type(`${word}\n`)
        for (const echo of echoes) await echo.until(new RegExp(word))
      }
      await say('before')
      for (const node of cluster.nodes) {
        t.equal((await user.request('POST', `/api/v1/nodes/${node.name}/drain`)).status, 200)
        await say(`drained ${node.name}`)
        await node.change(BUILT_PROGRAM)
        await say(`restarted ${node.name}`)
      }
    },
  )
})
