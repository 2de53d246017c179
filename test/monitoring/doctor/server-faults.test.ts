import { execFileSync } from 'node:child_process'
import { chmod, chown, mkdir, symlink, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { join } from 'node:path'
import t from 'tap'
import { ensureAccount } from '../../../src/system/accounts/accounts.ts'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { isRoot, makeAccount } from '../../fixtures/identity/accounts.ts'
import { needs } from '../../fixtures/needs.ts'
import { doctor, examined } from './doctor.ts'

t.test('the error for a port in use names the program that uses it', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close())
  const { port } = server.address() as { port: number }
  const set = { 'server.port': port, 'data.directory': await dataDirectory(t) }
  const found = await examined(['ports'], set)
  t.equal(
    found.of('ports'),
    `failed: TCP port ${port} is already used by node (process ${process.pid}). Stop that program, or set server.port to another port.`,
  )
})

t.test('server.host must be an address of this server', async (t) => {
  const set = { 'server.host': '192.0.2.1', 'data.directory': await dataDirectory(t) }
  const found = await examined(['ports'], set)
  t.match(
    found.of('ports'),
    /^failed: 192\.0\.2\.1 \(server\.host\) is not an address of this server\. Set /,
  )
})

t.test('the error for a secret that all users can read contains the fix', async (t) => {
  const directory = await dataDirectory(t)
  const file = join(directory, 'atelier.toml')
  await writeFile(file, '[database]\nurl = "postgres://a:secret@127.0.0.1:1/a"\n')
  await chmod(file, 0o644)
  const set = { 'data.directory': directory }
  const open = await examined(['secrets'], set, { configFile: file })
  t.match(
    open.of('secrets'),
    `failed: Every user of this server can access ${file}, which contains database.url`,
  )
  const mend = isRoot ? `chgrp atelier ${file}; chmod 640 ${file}` : `chmod 600 ${file}`
  t.match(open.of('secrets'), mend)
  t.notMatch(JSON.stringify(open.checks), 'secret@')
  if (isRoot) await ensureAccount('atelier', 'service')
  execFileSync('sh', ['-c', mend])
  const closed = await examined(['secrets'], set, { configFile: file })
  t.match(closed.of('secrets'), /^ok: /)
})

t.test(
  'the error for files that the node cannot read contains the fix',
  needs('accounts'),
  async (t) => {
    const node = await makeAccount(t)
    const directory = await dataDirectory(t)
    await chmod(directory, 0o755)
    const folder = join(directory, 'etc')
    await mkdir(folder)
    const [url, key, configFile] = ['database-url', 'cluster.key', 'atelier.toml'].map((name) =>
      join(folder, name),
    ) as [string, string, string]
    await writeFile(url, 'postgres://a:secret@127.0.0.1:1/a\n', { mode: 0o600 })
    await writeFile(key, `${Buffer.alloc(32, 1).toString('base64')}\n`, { mode: 0o600 })
    await writeFile(
      configFile,
      `[database]\nurl_file = "${url}"\n[cluster]\nkey_file = "${key}"\n[node]\nuser = "${node.name}"\n`,
    )
    const port = (await freePorts('127.0.0.1', 1, 0))[0]
    const look = async () => {
      const set = { 'data.directory': directory, 'server.port': port }
      return (await examined(['secrets'], set, { configFile })).of('secrets')
    }
    const mend = (file: string) => `chgrp ${node.name} ${file}; chmod 640 ${file}`

    t.equal(
      await look(),
      `failed: The node cannot start, because its account ${node.name} cannot read ${key}. Allow it: ${mend(key)}; ${mend(url)}`,
    )
    execFileSync('sh', ['-c', `${mend(key)}; ${mend(url)}`])
    t.match(await look(), /^ok: 2 files with secrets/)

    const authority = join(folder, 'database-ca.pem')
    await writeFile(authority, '', { mode: 0o600 })
    await writeFile(url, `postgres://a:secret@127.0.0.1:1/a?sslrootcert=${authority}\n`)
    t.match(await look(), `cannot read ${authority}. Allow it: ${mend(authority)}`)
    execFileSync('sh', ['-c', mend(authority)])

    await chmod(folder, 0o700)
    t.match(
      await look(),
      `Allow access to ${folder} without listing its content: chmod o+x ${folder}`,
    )
    await chmod(folder, 0o750)
    await chown(folder, 0, node.gid)
    t.match(await look(), /^ok: /, 'access through the group is sufficient')
  },
)

t.test(
  'the error for a disk without free space or inodes contains the fix',
  needs('mounts'),
  async (t) => {
    const directory = await dataDirectory(t)
    // The directory itself uses one of the two inodes.
    const size = 'size=1m,nr_inodes=2'
    execFileSync('mount', ['-t', 'tmpfs', '-o', size, 'atelier-test', directory])
    t.teardown(() => execFileSync('umount', ['-l', directory]))
    const set = { 'data.directory': directory }
    t.match(
      (await examined(['disk'], set)).of('disk'),
      `failed: Only 1 MiB free at ${directory}, so sessions cannot start. Free some space`,
    )
    await writeFile(join(directory, 'last'), '')
    t.match(
      (await examined(['disk'], set)).of('disk'),
      `failed: The disk of ${directory} has no free inodes, so no program can create files there. Delete files`,
    )
  },
)

t.test(
  'if the configuration is invalid, all mistakes are reported and no other check runs',
  async (t) => {
    const set = { 'server.port': 'eighty', 'log.level': 'loud' }
    const found = await doctor(['--only', 'server'], set)
    t.equal(found.checks.length, 1)
    t.match(found.of('configuration'), /^failed: .*server\.port.*log\.level.* Correct this first/)
    t.equal(found.code, 1)
  },
)

t.test(
  'if sessions cannot access the data directory, the error names the closed directory',
  needs('accounts'),
  async (t) => {
    const closed = join(await dataDirectory(t), 'closed')
    await mkdir(join(closed, 'data'), { recursive: true })
    await chmod(closed, 0o700)
    const found = await examined(['data-directory'], { 'data.directory': join(closed, 'data') })
    t.match(found.of('data-directory'), `failed: Other accounts have no access to ${closed}`)
    t.match(found.of('data-directory'), `chmod o+x ${closed}`)
  },
)

t.test('warns if RStudio has lost its R, or ides.rserver does not work', async (t) => {
  const directory = await dataDirectory(t)
  for (const family of ['jupyter', 'vscode']) {
    await symlink(join(TEST_CACHE, 'ides', family), join(directory, family))
  }
  const build = join(directory, 'rstudio')
  await mkdir(build)
  await writeFile(join(build, 'installed.json'), '{"recipe":"","versions":{"rstudio":"1.0"}}')
  const says = async (more = {}) =>
    (await examined(['ides'], { 'ides.directory': directory, ...more })).of('ides')
  const useR = (version: string) =>
    writeFile(join(build, 'default-r'), `#!/bin/sh\necho R version ${version}\n`, { mode: 0o755 })

  t.match(await says(), /^warning: .* installed with is missing\. .* ide install rstudio$/)
  await useR('4.5.1')
  t.match(await says(), /^warning: RStudio needs R 3\.6 to 4\.4 .* is now 4\.5\.1\. /)
  await useR('4.4.3')
  t.match(await says(), /^ok: Installed: .* RStudio 1\.0\.$/)
  t.match(await says({ 'ides.rserver': '/nowhere' }), /^warning: .* ides\.rserver is \/nowhere/)
})

const CHECKS = ['home', 'home-marker', 'shared-home']
const IN_PODS = 'skipped: All sessions and jobs run in pods, which mount their own homes.'
const KUBERNETES = { 'launcher.clusters.Kubernetes.type': 'kubernetes' }

t.test('a server whose sessions all run in pods needs no homes', async (t) => {
  const found = await examined(CHECKS, { ...KUBERNETES, 'launcher.default_cluster': 'Kubernetes' })
  for (const check of CHECKS) t.equal(found.of(check), IN_PODS)
})

t.test('a server that also runs sessions itself needs them', async (t) => {
  const found = await examined(CHECKS, KUBERNETES)
  t.equal(found.of('home'), 'skipped: No account to check: use --user NAME.')
})
