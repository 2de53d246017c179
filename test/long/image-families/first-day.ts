import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { Workbench } from '../../fixtures/jobs/same-job-workbench.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { BUILT, type Family, runWithEntrypoint } from './families.ts'

/** Where a user works with an image. */
export interface Place {
  readonly bench: Workbench
  /** The fields of a request that choose the cluster and the image. */
  readonly choice: object
  /** Whether Atelier lends its Jupyter to an image without one. */
  readonly lendsJupyter: boolean
}

/** The variables that describe the account or the shell. */
const OF_ACCOUNT = /^(HOME|XDG_CACHE_HOME|PWD|OLDPWD|SHLVL|_)$/

/** Prints the variables, and where R and a command that hides another one are. */
const PROBE = 'env; echo "found R=$(command -v R)"; echo "found tac=$(command -v tac)"'

/** Starts a node with these settings. Its user has a home in which pip and R find the packages of install.sh. */
export async function startUser(
  t: Test,
  settings: Record<string, Record<string, unknown>>,
): Promise<{ bench: Workbench; node: TestNode }> {
  const account = await makeAccount(t)
  const cluster = await startTestCluster(t, { nodes: 1, account: account.name, settings })
  const [node] = cluster.nodes
  if (node === undefined) throw new Error('the node is missing')
  const script = `cd; cp -r "$0" packages; mkdir -p .config/pip
    printf '[global]\\nno-index = true\\nfind-links = %s/packages/wheels\\n' "$HOME" >.config/pip/pip.conf
    echo "options(repos = c(CRAN = 'file://$HOME/packages/cran'))" >.Rprofile`
  await execa('runuser', ['-u', account.name, '--', 'sh', '-ec', script, join(BUILT, 'packages')])
  const user = await cluster.signIn(node)
  return { node, bench: new Workbench({ user, account, group: '', target: { keepsOrder: true } }) }
}

/** Does what a user does on the first day in an image. One user does it in all images, so each must start with its own packages. */
export async function spendFirstDay(t: Test, family: Family, place: Place): Promise<void> {
  const { bench, choice } = place
  const run = async (name: string, text: string) => {
    const { job, output } = await bench.run(name, text, choice)
    if (job.exitCode !== 0) throw new Error(`${name} failed: ${job.reason}\n${output}`)
    return output
  }
  const versions = `import ${family.modules}; print(six.__version__)`

  await t.test('a job has the environment that the entrypoint gives', async (t) => {
    const own = parseProbe(await runWithEntrypoint(family, PROBE))
    const ours = parseProbe(await run('probe.sh', `#!/bin/sh\n${PROBE}`))
    // A personal environment stands in front of the image's read-only one.
    const isCompared = (name: string) =>
      !OF_ACCOUNT.test(name) && !/^(PATH|VIRTUAL_ENV)$/.test(name)
    const names = [...own.keys()].filter(isCompared)
    const pick = (values: ReadonlyMap<string, string>) =>
      Object.fromEntries(names.map((name) => [name, values.get(name)]))
    t.strictSame(pick(ours), pick(own))
    const folders = (values: ReadonlyMap<string, string>) => [
      ...new Set(values.get('PATH')?.split(':')),
    ]
    t.strictSame(
      folders(ours).filter((folder) => folders(own).includes(folder)),
      folders(own),
    )
    t.notMatch([...ours.values()].join('\n'), '/home/jovyan')
    t.equal(
      await run('versions.py', versions),
      `${await runWithEntrypoint(family, `python3 -c '${versions}'`)}\n`,
    )
  })

  if (family.hasR) {
    await t.test('R installs a package, and upgrades one of the image', async (t) => {
      const version = 'cat(format(packageVersion("greeting")))'
      t.equal(await run('before.R', version), '1.0')
      await run('install.sh', `Rscript -e 'install.packages(c("newcomer", "greeting"))'`)
      t.equal(await run('after.R', `library(newcomer); ${version}`), '2.0')
    })
  }

  const hasJupyter = family.hasJupyter || place.lendsJupyter
  if (hasJupyter) await t.test('each kernel opens', (t) => openKernels(t, family, place))

  await t.test('pip installs a package, and upgrades one of the image', async (t) => {
    await run('install.sh', 'pip install --upgrade six')
    if (!hasJupyter) await run('install.sh', 'python3 -m pip install iniconfig')
    t.equal(await run('versions.py', `import iniconfig; ${versions}`), '1.17.0\n')
  })

  if (!hasJupyter) return
  await t.test('a notebook of each kernel runs as a job', async (t) => {
    const cells = [
      ['python3', 'python', `import ${family.modules}; open("out", "w").write(six.__version__)`],
      ['ir', 'R', 'cat(format(packageVersion("greeting")), file = "out")'],
      ['bash', 'bash', 'printf %s "$SPARK_CONF_DIR" >out'],
    ].slice(0, family.hasJupyter ? undefined : 1)
    const results = []
    for (const [name, language, source] of cells) {
      const cell = { id: 'a', cell_type: 'code', metadata: {}, outputs: [], execution_count: null }
      const metadata = { kernelspec: { name, language, display_name: name } }
      const notebook = { nbformat: 4, nbformat_minor: 5, metadata, cells: [{ ...cell, source }] }
      await run(`${family.name}-${name}.ipynb`, JSON.stringify(notebook))
      results.push(readFileSync(join(bench.account.home, 'out'), 'utf8'))
    }
    t.strictSame(results, ['1.17.0', '2.0', '/usr/local/spark/conf'].slice(0, cells.length))
  })
}

async function openKernels(t: Test, family: Family, { bench, choice }: Place): Promise<void> {
  const { user } = bench
  const { id, url } = await user.start('jupyterlab', 'Active', choice)
  t.teardown(async () => {
    await user.request('DELETE', `/api/v1/sessions/${id}`)
    await user.untilState(id, 'Stopped')
  })
  const runIn = async (name: string, code: string) => (await startKernel(user, url, name)).run(code)
  if (family.hasJupyter) {
    const names = (json: { kernelspecs: object }) =>
      Object.keys(json.kernelspecs)
        .filter((name) => !name.startsWith('atelier-'))
        .toSorted()
    const { body } = await user.request<{ kernelspecs: object }>('GET', `${url}api/kernelspecs`)
    const own = await runWithEntrypoint(family, 'jupyter kernelspec list --json')
    t.strictSame(names(body), names(JSON.parse(own)))
    const inR = 'remove.packages("newcomer"); install.packages("newcomer"); library(newcomer)'
    t.match(await runIn('ir', `${inR}; cat("is", format(packageVersion("greeting")))`), /is 2\.0$/)
    t.match(await runIn('bash', 'echo "$CONDA_PREFIX"'), '/opt/conda')
  } else {
    const offer = await startKernel(user, url)
    t.match(await offer.run('1'), "No module named 'ipykernel'")
    t.match(await offer.run('%pip install ipykernel'), 'Restart the kernel')
  }
  t.match(await runIn('python3', '%pip install iniconfig'), 'Successfully installed iniconfig')
  const code = `import iniconfig, sys, ${family.modules}; print(sys.version_info[:2], six.__version__)`
  t.equal(await runIn('python3', code), '(3, 13) 1.16.0\n')
}

function parseProbe(output: string): ReadonlyMap<string, string> {
  // Apptainer appends its folder for the drivers of GPUs to LD_LIBRARY_PATH.
  const lines = output.replace(':/.singularity.d/libs', '').matchAll(/^((?:found )?\w+)=(.*)$/gm)
  return new Map([...lines].map(([, name = '', value = '']) => [name, value]))
}
