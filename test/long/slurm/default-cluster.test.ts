import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { parse, stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { outputOf, runJob, writeScript } from '../../fixtures/credentials/services.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { slurmTarget } from './slurm-target.ts'

const account = await makeAccount(t)
const { home } = account
const slurm = await startSlurm(t)
const cluster = await startTestCluster(t, {
  nodes: 1,
  account: account.name,
  settings: {
    ides: { directory: await placePlainIde(await dataDirectory(t)) },
    launcher: { clusters: { Slurm: (await slurmTarget(t, slurm)).cluster } },
  },
})
const [node] = cluster.nodes as [TestNode]
const user = await cluster.signIn(node)
const wait = `until [ -e ${home}/go ]; do sleep 0.2; done`
const script = writeScript(home, 'where.sh', 'echo "${SLURM_JOB_ID:+Slurm}"')

await t.test('Local work stays managed after Slurm has become the default', async (t) => {
  const session = await user.start('jupyterlab')
  const job = await submit(user, {
    script: writeScript(home, 'held.sh', `echo before; ${wait}; echo after; exit 3`),
  })
  await untilJob(user, job.id, { state: 'Running' })
  const pid = (await runInSession(user, session, 'echo $PPID')).trim()

  const file = join(node.directory, 'atelier.toml')
  const config = parse(readFileSync(file, 'utf8'))
  Object.assign(config['launcher'] as object, { default_cluster: 'Slurm' })
  writeFileSync(file, stringify(config))
  await node.change(BUILT_PROGRAM)
  const again = user.at(node.address)
  await until(
    async () =>
      (await cluster.db.query(`select from atelier.sessions where job_id like 'Local:%'`))
        .length === 1,
  )
  t.equal((await runInSession(again, session, 'echo $PPID')).trim(), pid)

  // slurmd runs on this server too, and shares its /tmp.
  const work = `file=$(mktemp); echo kept >$file; echo $TMPDIR >begun; ${wait}; cat $file`
  await runInSession(
    again,
    session,
    `SLURM_CONF=${slurm.conf} sbatch -J own -o own.out --wrap '${work}'; until [ -s begun ]; do sleep 0.2; done`,
  )
  await again.request('DELETE', `/api/v1/sessions/${session.id}`)
  await again.untilState(session.id, 'Stopped')
  t.notOk(existsSync(`/proc/${pid}`))
  writeFileSync(join(home, 'go'), '')
  t.equal(await outputOf(again, job.id), 'before\nafter\n')
  await untilJob(again, job.id, { state: 'Finished', exitCode: 3 })
  t.equal(
    await until(() => readFileSync(join(home, 'own.out'), 'utf8') || undefined),
    'kept\n',
    "the user's own job keeps its files",
  )
  await until(() => !existsSync(readFileSync(join(home, 'begun'), 'utf8').trim()))
})

const ada = user.at(node.address)

await t.test('pages submit nothing to Slurm, and Local takes no new work', async (t) => {
  for (const path of ['/versions', '/projects', '/files'])
    t.equal((await ada.request('GET', `/api/v1${path}`)).status, 200, path)
  t.match((await ada.request('GET', '/api/v1/files/disk')).body, {
    use: { fileSystem: { used: Number } },
  })
  t.equal((await slurm.run('squeue', '--noheader', '--states=all', '--format=%j')).stdout, 'own')
  const refused = { error: { code: 'CLUSTER_UNKNOWN', message: /Available: Slurm\.$/ } }
  t.match((await ada.request('POST', '/api/v1/jobs', { script, cluster: 'Local' })).body, refused)
  t.match(
    (await ada.request('POST', '/api/v1/sessions', { ide: 'jupyterlab', cluster: 'Local' })).body,
    refused,
  )
  t.equal(await runJob(ada, { script }), 'Slurm\n')
})

await t.test('the environment of a shared folder waits for trust', async (t) => {
  const folder = await dataDirectory(t)
  await execa('sh', ['-ec', 'chmod 777 .; /usr/bin/python3 -m venv --without-pip .venv'], {
    cwd: folder,
  })
  const session = await ada.start('jupyterlab', 'Active', { folder })
  t.equal(
    await runInSession(
      ada,
      session,
      'sh "$ATELIER_DIRECTORY/trust" list; command -v python3 | grep -cF .venv',
    ),
    `${folder}\n0\n`,
  )
})

await t.test('a full home is named, and the page Files still works', async (t) => {
  const folder = join(home, '.local/share/atelier/slurm')
  await execa('mount', ['-t', 'tmpfs', '-o', `nr_inodes=2,uid=${account.uid}`, 'full', folder])
  t.teardown(() => execa('umount', ['--lazy', folder]))
  await runAs(account, ['touch', join(folder, 'last')])
  t.match((await ada.start('jupyterlab', 'Failed')).reason, `Your home directory ${home} is full.`)
  t.equal((await ada.request('GET', '/api/v1/files')).status, 200)
})

await t.test(
  'a session behind a reservation says which time limit fits, and that one starts',
  async (t) => {
    await slurm.run(
      'scontrol',
      ...'create reservation starttime=now+1day duration=60 user=root flags=maint,ignore_jobs nodes=ALL'.split(
        ' ',
      ),
    )
    const hours = (count: number) => ({
      options: { queue: 'long', timeLimitSeconds: count * 3600 },
    })
    const { id } = await ada.start('jupyterlab', 'Starting', hours(48))
    const reason = await until(
      async () => (await ada.session(id)).reason?.match(/.*reserved.*/)?.[0],
    )
    t.match(reason, 'A time limit of 23 hours would end before the next reservation.')
    await ada.start('jupyterlab', 'Active', hours(23))
  },
)
