import { join } from 'node:path'
import t from 'tap'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { untilOwnAnswers } from '../../fixtures/releases/own-answers.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { HPC, startSlurmNodes } from '../slurm/slurm-nodes.ts'

const program = programOf('d754dba8')

t.test('the nodes are upgraded, and the compute nodes keep release d754dba8', async (t) => {
  const plugin = { 'atelier-path': join(program, '../../..') }
  const nodes = await startSlurmNodes(t, {}, program, plugin)
  const { cluster, one, two } = nodes
  const earlier = await nodes.user.start('jupyterlab', 'Active', { cluster: HPC })
  // A restart changes the address of a node.
  await two.change(BUILT_PROGRAM)
  const user = nodes.user.at(two.address)
  await untilOwnAnswers(user)
  const kernel = await startKernel(user, earlier.url)
  await kernel.run('kept = 42')
  await one.change(BUILT_PROGRAM)
  await untilOwnAnswers(user.at(one.address))
  await untilAllSeeAll(user, cluster)

  await t.test('a session of the release keeps its kernel, and starts another one', async (t) => {
    t.match(await kernel.run('print(kept)'), /^42$/m)
    t.match(await (await startKernel(user, earlier.url)).run('print(6 * 7)'), /^42$/m)
    await user.ask('DELETE', `/api/v1/sessions/${earlier.id}`)
  })

  await t.test("a new session gets its runtime through the release's agent", async (t) => {
    const { id, url } = await user.start('jupyterlab', 'Active', { cluster: HPC })
    const code = 'import os, sys; print(os.environ["ATELIER_MAIN"], sys.argv[0])'
    const printed = await (await startKernel(user, url)).run(code)
    t.match(printed, program)
    t.match(printed, '/runtime/ides/jupyter/start-ipykernel.py')
    await user.ask('DELETE', `/api/v1/sessions/${id}`)
  })

  for (const ide of ['rstudio', 'vscode'] as const) {
    await t.test(`${ide} serves its page there`, async (t) => {
      const { id, url } = await user.start(ide, 'Active', { cluster: HPC })
      t.ok((await user.fetch(url)).status < 400)
      await user.ask('DELETE', `/api/v1/sessions/${id}`)
    })
  }
})
