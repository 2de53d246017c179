import { chown, mkdir, writeFile } from 'node:fs/promises'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { isRoot, makeAccount } from '../../fixtures/identity/accounts.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { PROJECT } from '../../launcher/conformance/fixtures/conformance.ts'

t.test('a plugin that only knows Posit’s protocol runs sessions', async (t) => {
  const { username, ...self } = userInfo()
  const { name, uid, gid, home } = isRoot
    ? await makeAccount(t)
    : { ...self, name: username, home: await dataDirectory(t) }
  const folder = await dataDirectory(t)
  const [exe, scratch] = [join(folder, 'plugin'), join(folder, 'scratch')]
  await mkdir(scratch)
  await chown(scratch, uid, gid)
  // The example only runs jobs of its own account.
  const become = isRoot ? `setpriv --reuid=${uid} --regid=${gid} --init-groups` : ''
  const plugin = `env USER=${name} HOME=${home} ${PROJECT}docs/examples/plugin.py`
  await writeFile(exe, `#!/bin/sh\nexec ${become} ${plugin} "$@"\n`, { mode: 0o755 })
  const atelier = await startTestAtelier(t, [
    `launcher.user="${name}"`,
    `launcher.clusters.Mine={ exe = "${exe}", scratch_path = "${scratch}" }`,
  ])
  const user = await signIn(atelier.signInLink)

  const { id, url } = await user.start('jupyterlab')
  const kernel = await startKernel(user, url)
  t.match(await kernel.run('kept = 6 * 7; print(kept)'), '42')
  await until(async () => (await user.session(id)).memoryBytes)

  // It is the only cluster, so it also runs the user's helper.
  await until(async () => (await user.request('GET', '/api/v1/files')).status === 200)

  await atelier.kill('launcher')
  t.match(await kernel.run('print(kept + 1)'), '43', 'it outlives the Launcher and the plugin')

  await user.request('DELETE', `/api/v1/sessions/${id}`)
  t.match(await user.untilState(id, 'Stopped'), {
    cluster: 'Mine',
    reason: 'Stopped by its owner.',
  })
})
