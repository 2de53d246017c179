import assert from 'node:assert/strict'
import { appendFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { doctor } from '../../monitoring/doctor/doctor.ts'

t.test('the doctor names the lines of rsession.conf that sessions ignore', async (t) => {
  const { name, home } = await makeAccount(t)
  // Other tests read the server's /etc/rstudio at the same time.
  await appendFile(join(home, '.profile'), 'export RSTUDIO_CONFIG_DIR="$HOME"\n')
  const [port = 0] = await freePorts('127.0.0.1', 1, 0)
  const settings = {
    server: { host: '127.0.0.1', port },
    ides: { directory: join(TEST_CACHE, 'ides') },
    auth: { method: 'pam' },
    launcher: { pam_service: makePamService(t, ...BY_PASSWORD) },
  }
  const cluster = await startTestCluster(t, { nodes: 1, settings })
  const [node] = cluster.nodes
  assert.ok(node)
  const { directory, address } = node
  const examine = async (text: string) => {
    await writeFile(join(home, 'rsession.conf'), text)
    const args = ['--config', join(directory, 'atelier.toml'), '--user', name, '--url', address]
    return (await doctor([...args, '--only', 'ide-rstudio'])).of('ide-rstudio')
  }
  t.match(await examine('copilot-enabled=0\n'), /^ok: /)
  t.match(
    await examine('copilot-enabled=0\nsession-timeout-kill-hours=4\n'),
    /^warning: .* RStudio ignores session-timeout-kill-hours in line 2 of .* Correct or remove/,
  )
})
