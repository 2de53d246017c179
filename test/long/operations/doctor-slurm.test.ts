import { writeFileSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { dataPaths } from '../../../src/config.ts'
import { loadConfig } from '../../../src/config/load.ts'
import { LauncherService } from '../../../src/launcher/service/service.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { ownerOfJobs } from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'
import { shortDirectory, SILENT } from '../../launcher/service/fixtures/launcher-fixture.ts'
import { examined, type Keys } from '../../monitoring/doctor/doctor.ts'

const PROGRAM = fileURLToPath(new URL('../../../dist/src/main.js', import.meta.url))

t.test('the doctor checks Slurm from both sides, and says what to fix', async (t) => {
  const slurm = await startSlurm(t)
  const { name: user } = await ownerOfJobs(t)
  const directory = shortDirectory(t)
  const node = createServer().listen(0, '127.0.0.1')
  await once(node, 'listening')
  t.teardown(() => node.close())
  const { port } = node.address() as AddressInfo

  const configOf = (name: string, ...lines: readonly string[]) => {
    const file = join(directory, `${name}.conf`)
    const common = [`slurm-conf=${slurm.conf}`, 'poll-interval-seconds=0.2']
    writeFileSync(file, [...common, ...lines, ''].join('\n'))
    return file
  }
  const files = {
    Slurm: configOf('Slurm'),
    Elsewhere: configOf('Elsewhere', 'atelier-path=/nowhere', `node-path=${process.execPath}`),
  }
  const keysOf = (name: keyof typeof files, more: Keys = {}): Keys => ({
    'data.directory': directory,
    [`launcher.clusters.${name}.type`]: 'slurm',
    [`launcher.clusters.${name}.config_file`]: files[name],
    'routing.public_url': `http://127.0.0.1:${port}`,
    ...more,
  })
  const paths = dataPaths(
    loadConfig({ settings: [`data.directory="${directory}"`], dataDirectory: directory }),
  )
  await mkdir(dirname(paths.launcherSocket), { recursive: true })
  const launcher = new LauncherService({
    socket: paths.launcherSocket,
    keyFile: paths.launcherKey,
    log: SILENT,
    clusters: Object.entries(files).map(([name, file]) => {
      const plugin = [PROGRAM, 'plugin', 'slurm', `--scratch-path=${join(directory, name)}`]
      const args = ['-u', 'NODE_OPTIONS', process.execPath, ...plugin, `--config-file=${file}`]
      return { name, command: 'env', args, isRequired: true }
    }),
  })
  await launcher.start()
  t.teardown(() => launcher.stop())

  const healthy = await examined(['slurm'], keysOf('Slurm'), { user })
  t.strictSame(healthy.failed, [])
  t.match(healthy.of('slurm-commands'), /^ok: Slurm \d+\.\d+ answers/)
  t.equal(healthy.of('slurm-partitions'), `ok: ${user} can use short and long.`)
  t.match(healthy.of('slurm-job'), /^ok: A job on n\d found the home directory and Atelier/)
  t.match(healthy.of('slurm-ports'), /^ok: This server reaches sessions on n\d/)
  t.match(healthy.of('slurm-return'), `reaches http://127.0.0.1:${port}`)

  node.close()
  const closed = await examined(['slurm-return'], keysOf('Slurm'), { user })
  t.match(closed.of('slurm-return'), /^failed: .*ECONNREFUSED.* Allow these connections/)
  const moved = await examined(['slurm-job'], keysOf('Elsewhere'), { user })
  t.match(moved.of('slurm-job'), /^failed: A job on n\d could not run.*set atelier-path/)

  await slurm.stopController()
  const down = await examined(['slurm-commands'], keysOf('Slurm'))
  t.match(down.of('slurm-commands'), /^failed: Slurm's controller does not answer.*slurmctld/)
  await slurm.startController()
  writeFileSync(files.Slurm, 'slurm-bin-path=/nowhere\n')
  const missing = await examined(['slurm-commands'], keysOf('Slurm'))
  t.match(missing.of('slurm-commands'), /^failed: .*not installed.*set slurm-bin-path/)
  const without = await examined(['slurm'], { 'data.directory': directory })
  t.match(without.of('slurm-commands'), /^skipped: No Launcher cluster has the type "slurm"/)
})
