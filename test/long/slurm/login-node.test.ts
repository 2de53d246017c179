// Runs sbatch, srun and dask-jobqueue in a plain SSH login and in sessions. Each compute node has its own /tmp.
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { runJob, writeScript } from '../../fixtures/credentials/services.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { SlurmAccounting } from '../../launcher/plugins/slurm/fixtures/accounting.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { slurmTarget } from './slurm-target.ts'

const SECOND_R = join(TEST_CACHE, 'r-4.4')
const [CRAN, INDEX, FORGE] = ['cran', 'pypi', 'git'].map((name) => `https://${name}.example.org`)
const EXPECTED = `4.4 ${CRAN}\n${INDEX}\npassword=mine\ntemporary\n`

const account = await makeAccount(t)
const { home, name } = account
const slurm = await startSlurm(t, undefined, new SlurmAccounting())
await slurm.stopController()
appendFileSync(slurm.conf, 'AccountingStoreFlags=job_script\n')
await slurm.startController()
await slurm.separateTmp()
await slurm.run('sacctmgr', '--immediate', 'add', 'account', 'lab')
await slurm.run('sacctmgr', '--immediate', 'add', 'user', name, 'account=lab')

const FILES = {
  '.bash_profile': `export SLURM_CONF=${slurm.conf} GIT_TERMINAL_PROMPT=0`,
  '.gitconfig': '[credential]\nhelper = store',
  '.git-credentials': 'https://me:mine@git.example.org',
  'renv.lock': '{"R": {"Version": "4.4.1"}}',
  'site.R': `options(repos = "${CRAN}")`,
  'pip.conf': `[global]\nindex-url = ${INDEX}`,
  probe: `#!/bin/bash
    Rscript -e 'writeLines(paste(getRversion()[, 1:2], getOption("repos")))'
    /usr/bin/python3 -m pip config list | grep -o ${INDEX}
    echo url=${FORGE} | git credential fill | grep password
    [ -z "$ATELIER_RUNTIME" ] || atelier --version >/dev/null || echo 'no atelier'
    mktemp >/dev/null && echo temporary`,
  'workers.py': `import subprocess, dask_jobqueue, distributed
with dask_jobqueue.SLURMCluster(n_workers=1, cores=1, memory="1GB", nanny=False, job_extra_directives=["-w n3"],
                                scheduler_options={"host": "127.0.0.1", "dashboard_address": None}) as cluster:
    with distributed.Client(cluster) as client:
        print(client.submit(subprocess.getoutput, "~/probe").result())`,
}
for (const [file, text] of Object.entries(FILES)) writeScript(home, file, text)

const place = await dataDirectory(t)
const cluster = await startTestCluster(t, {
  nodes: 1,
  account: name,
  settings: {
    ides: { directory: await placePlainIde(place) },
    launcher: { clusters: { Slurm: (await slurmTarget(t, slurm)).cluster } },
    r: { paths: [SECOND_R], repository: CRAN },
    python: { index: INDEX },
    issuer: { url: 'https://issuer.example.org' },
    credentials: {
      lake: { kind: 'aws', role: 'arn:aws:iam::1:role/lake', variables: true },
      forge: { kind: 'gitea', url: FORGE, client_id: 'a', client_secret: 'b' },
    },
  },
})
const user = await cluster.signIn(cluster.nodes[0] as TestNode)
await user.request('PUT', '/api/v1/secrets/API_KEY', { valueBase64: btoa('made-up-4711') })

/** Logs in with a real sshd, where the user chooses R and the repositories by hand. */
async function plainLogin() {
  const key = join(place, 'key')
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
  mkdirSync('/run/sshd', { recursive: true })
  const sshd = `/usr/sbin/sshd -i -f /dev/null -h ${key} -o AuthorizedKeysFile=${key}.pub -o StrictModes=no`
  const options = [
    `ProxyCommand=${sshd}`,
    'StrictHostKeyChecking=no',
    'UserKnownHostsFile=/dev/null',
  ]
  const args = [
    '-F',
    'none',
    '-i',
    key,
    ...options.map((each) => `-o${each}`),
    `${name}@login`,
    'bash -l',
  ]
  const choice = `export PATH=${SECOND_R}/bin:$PATH R_PROFILE=~/site.R PIP_CONFIG_FILE=~/pip.conf`
  const run = async (line: string) =>
    `${(await execa('ssh', args, { input: `${choice}; ${line}` })).stdout}\n`
  return { run, end: async () => {} }
}

async function session(where: string) {
  const started = await user.start('jupyterlab', 'Active', { cluster: where })
  return {
    run: (line: string) => runInSession(user, started, line),
    end: async () => {
      await user.request('DELETE', `/api/v1/sessions/${started.id}`)
      await user.untilState(started.id, 'Stopped')
    },
  }
}

const PLACES = { login: plainLogin, Local: () => session('Local'), Slurm: () => session('Slurm') }
for (const [title, begin] of Object.entries(PLACES)) {
  await t.test(`${title}: jobs have the programs of the shell, and outlive it`, async (t) => {
    const { run, end } = await begin()
    t.equal(await run('~/probe'), EXPECTED, 'the shell itself')
    t.equal(await run('sbatch -QW -w n3 -o one probe; cat one'), EXPECTED, 'sbatch')
    const steps = `rm -f task-*; sbatch -QW -N2 -w n2,n3 --wrap 'srun -o task-%t probe'; cat task-0 task-1`
    t.equal(await run(steps), EXPECTED.repeat(2), 'srun')
    t.equal(
      await run(`${TEST_CACHE}/dask/bin/python workers.py 2>dask.log`),
      EXPECTED,
      'dask-jobqueue',
    )

    const mark = join(home, title)
    await run(
      `sbatch -Q -o ${mark}.out --wrap 'touch ${mark}.begun; until [ -e ${mark}.go ]; do sleep 1; done; ./probe; touch ${mark}.done'`,
    )
    await until(() => existsSync(`${mark}.begun`))
    await end()
    writeFileSync(`${mark}.go`, '')
    await until(() => existsSync(`${mark}.done`))
    t.equal(readFileSync(`${mark}.out`, 'utf8'), EXPECTED, 'after the end')
  })
}

await t.test("Atelier's job has its token on all nodes, and removes it", async (t) => {
  const script = writeScript(
    home,
    'both.sh',
    `#!/bin/bash\n#SBATCH --nodes=2 --ntasks-per-node=1\nsrun cut -c1-3 "$AWS_WEB_IDENTITY_TOKEN_FILE"`,
  )
  t.equal(await runJob(user, { script, cluster: 'Slurm' }), 'eyJ\neyJ\n')
  t.equal(
    (await execa('grep', ['-rlE', 'atl_run|made-up-4711', home], { reject: false })).stdout,
    '',
  )
})

await t.test(
  'with a shared folder for credentials, sbatch has the token of a running session',
  async (t) => {
    appendFileSync(
      join(home, '.bash_profile'),
      'export ATELIER_CREDENTIAL_PARENT=~/.cache/atelier\n',
    )
    const { run, end } = await session('Slurm')
    t.equal(
      await run(`sbatch -QW -w n3 -o one --wrap 'cut -c1-3 $AWS_WEB_IDENTITY_TOKEN_FILE'; cat one`),
      'eyJ\n',
    )
    await end()
  },
)

await t.test('the accounting has the scripts, but no token, key or secret', async (t) => {
  const ids = (await slurm.run('sacct', '-aXnP', '-o', 'jobid')).stdout?.split('\n').join(',')
  const { stdout } = await slurm.run('sacct', '-a', '--batch-script', `--jobs=${ids}`)
  t.ok(stdout?.includes('agent.js'))
  t.equal(/atl_run|atl_session|ATELIER_AGENT_KEY=|made-up-4711/.exec(stdout ?? '')?.[0], undefined)
})
