import { join } from 'node:path'
import t from 'tap'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { HPC, startSlurmForNodes } from '../slurm/slurm-nodes.ts'

const { version, program } = LAST_RELEASE

t.test(`the node is upgraded, and the compute nodes keep release ${version}`, async (t) => {
  const { settings } = await startSlurmForNodes(t, { 'atelier-path': join(program, '../../..') })
  const cluster = await startTestCluster(t, { nodes: 1, settings })
  const user = await cluster.signIn(cluster.nodes[0] as TestNode)

  await t.test("a new session gets its runtime through the release's agent", async (t) => {
    const { id, url } = await user.start('jupyterlab', 'Active', { cluster: HPC })
    const code = 'import os, sys; print(os.environ["ATELIER_MAIN"], sys.argv[0])'
    const printed = await (await startKernel(user, url)).run(code)
    t.match(printed, program)
    t.match(printed, '/runtime/ides/jupyter/start-ipykernel.py')
    await user.request('DELETE', `/api/v1/sessions/${id}`)
  })

  for (const ide of ['rstudio', 'vscode'] as const) {
    await t.test(`${ide} serves its page there`, async (t) => {
      const { id, url } = await user.start(ide, 'Active', { cluster: HPC })
      t.ok((await user.fetch(url)).status < 400)
      await user.request('DELETE', `/api/v1/sessions/${id}`)
    })
  }
})
