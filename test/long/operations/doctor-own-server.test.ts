import { join } from 'node:path'
import t from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { misbehavingIde } from '../../fixtures/sessions/misbehaving-ide.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'

t.test(
  'the doctor tests IDEs on its own server, even if sessions would start on another node',
  async (t) => {
    const admins = `t-admins-${process.pid}`
    const ann = await makeAccount(t, { groups: [admins] })
    const bob = await makeAccount(t)
    const folder = await placePlainIde(await dataDirectory(t))
    const settings = {
      ides: { directory: folder },
      auth: { method: 'pam', admin_group: admins },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD) },
    }
    const cluster = await startTestCluster(t, { nodes: 1, settings })
    const [port = 0] = await freePorts('127.0.0.1', 1, 0)
    const ide = await misbehavingIde(await dataDirectory(t))
    await ide.change('echo it is broken; exit 1')
    const two = await cluster.add('node-2', {
      server: { host: '127.0.0.1', port },
      ides: { directory: ide.directory, install: false },
    })
    await two.revive()
    const onTwo = async (user: string) => {
      const file = join(two.directory, 'atelier.toml')
      const asked = ['--config', file, '--user', user, '--url', two.address]
      return (await doctor([...asked, '--only', 'ide-jupyterlab'])).of('ide-jupyterlab')
    }

    t.match(await onTwo(ann.name), /^failed: JupyterLab does not work: .* --node node-2 --wait/)

    await cluster.db.query("update atelier.nodes set draining = true where name = 'node-2'")
    await ide.change(`exec "${process.execPath}" "${folder}/ide.mjs"`)
    t.match(
      await onTwo(ann.name),
      /^ok: JupyterLab was ready on node-2 /,
      'a drained node is tested too',
    )

    t.match(
      await onTwo(bob.name),
      /^warning: JupyterLab was ready on node-1 .* did not test this server, node-2\. Use the account of an administrator/,
      'only administrators can choose the node',
    )
  },
)
