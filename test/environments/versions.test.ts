import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import assert from 'node:assert/strict'
import { fc } from '../fixtures/properties.ts'
import t, { type Test } from 'tap'
import {
  type LanguagePaths,
  type ChosenVersions,
  type LanguageVersion,
  parseVersions,
  VERSION_MARK,
  VERSION_SOURCES,
} from '../../src/environments/language-version.ts'
import { environmentValues } from '../../src/environments/environment-values.ts'
import { programText, withValues } from '../../src/system/program-text.ts'
import { shellQuote } from '../../src/system/shell-quote.ts'
import { type VersionPaths, versionsScript } from '../../src/environments/versions-script.ts'
import { Versions } from '../../src/environments/versions.ts'
import { Ides } from '../../src/ides/ides.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const NOWHERE: LanguagePaths = { paths: [], modules: [] }

/** Creates a folder with a command in it, and returns the path of the command. */
function command(folder: string, name: string, script: string, mode = 0o755): string {
  mkdirSync(folder, { recursive: true })
  const file = join(folder, name)
  writeFileSync(file, `#!/bin/sh\n${script}\n`)
  chmodSync(file, mode)
  return file
}

/** Creates a fake Python that always prints this version. */
const python = (folder: string, version: string, kernel = 1) =>
  command(
    join(folder, 'bin'),
    'python3',
    `printf '%s\\t%s\\t%s\\n' ${version} ${shellQuote(folder)} ${kernel}`,
  )

/** Creates a fake R that prints its version and home. */
const r = (folder: string, version: string) =>
  command(
    join(folder, 'bin'),
    'R',
    `case "$1" in RHOME) echo ${shellQuote(`${folder}/lib/R`)} ;; *) echo 'R version ${version} (2026-01-01) -- "Nickname"' ;; esac`,
  )

/** Runs a script with PATH and HOME inside `folder`. */
function run(script: string, folder: string, environment: Record<string, string> = {}): string {
  const { stdout, stderr } = spawnSync('/bin/sh', ['-c', script], {
    encoding: 'utf8',
    env: { PATH: `${folder}/path/bin:/usr/bin:/bin`, HOME: join(folder, 'home'), ...environment },
  })
  t.equal(stderr, '')
  return stdout
}

function scan(
  folder: string,
  places: Partial<VersionPaths>,
  environment: Record<string, string> = {},
) {
  const script = versionsScript({ python: NOWHERE, r: NOWHERE, ...places }, join(folder, 'opt'))
  return parseVersions(run(script, folder, environment)).filter(({ program }) =>
    program.startsWith(folder),
  )
}

t.test(
  'finds Python and R in PATH, /opt, pyenv, virtual and conda environments, and configured folders',
  async (t) => {
    const folder = join(t.testdir(), "it's here")
    const found = [
      [python(`${folder}/path`, '3.8.1', 0), `Python 3.8.1 (${folder}/path/bin)`, false],
      [
        python(`${folder}/opt/python/3.12.1`, '3.12.1'),
        `Python 3.12.1 (${folder}/opt/python/3.12.1)`,
      ],
      [python(`${folder}/home/.pyenv/versions/3.11.7`, '3.11.7'), 'Python 3.11.7 (pyenv 3.11.7)'],
      [python(`${folder}/home/envs/a b`, '3.10.1'), 'Python 3.10.1 (venv a b)'],
      [python(`${folder}/conda/geo`, '3.13.0'), 'Python 3.13.0 (conda geo)'],
      [r(`${folder}/path`, '4.1.0'), `R 4.1.0 (${folder}/path/bin)`],
      [r(`${folder}/opt/R/4.4.1`, '4.4.1'), `R 4.4.1 (${folder}/opt/R/4.4.1)`],
      [r(`${folder}/mine`, '4.0.5'), `R 4.0.5 (${folder}/mine)`],
    ] as const
    writeFileSync(`${folder}/home/envs/a b/pyvenv.cfg`, '')
    mkdirSync(`${folder}/conda/geo/conda-meta`)
    const versions = scan(folder, {
      python: { paths: ['~/envs/*', `${folder}/conda/geo`, '/does/not/exist'], modules: [] },
      r: { paths: [`${folder}/mine`], modules: [] },
    })
    t.strictSame(
      versions.map(({ id, label, kernel }) => [id, label, kernel]),
      found.map(([program, label, kernel = true]) => [program, label, kernel]),
    )
  },
)

t.test('lists all of 210 projects, with the Python and the R of each', async (t) => {
  const folder = t.testdir()
  r(`${folder}/path`, '4.4.1')
  const projects = Array.from({ length: 210 }, (_, index) => `${folder}/home/project-${index}`)
  for (const project of projects) {
    for (const name of ['python', 'python3']) command(`${project}/.venv/bin`, name, 'exit 1')
    writeFileSync(`${project}/.venv/pyvenv.cfg`, 'version = 3.12.4\n')
    writeFileSync(`${project}/renv.lock`, '{"R": {"Version": "4.4.1"}}')
  }
  const versions = scan(folder, {})
  const foldersOf = (language: string) =>
    versions.flatMap((each) => (each.language === language && each.automaticIn) || []).toSorted()
  t.equal(versions.length, 211)
  t.strictSame(foldersOf('python'), projects.toSorted())
  t.strictSame(foldersOf('r'), ['/', ...projects.toSorted()])
})

t.test('finds the environments in the home directory by the names of their projects', async (t) => {
  const folder = t.testdir()
  const home = join(folder, 'home')
  const environment = (path: string, description: string, text = '') => {
    command(join(path, 'bin'), 'python3', 'exit 1')
    mkdirSync(dirname(join(path, description)), { recursive: true })
    writeFileSync(join(path, description), text)
    return path
  }
  const conda = (path: string, version: string) =>
    environment(path, `conda-meta/python-${version}-h955ad1f_0.json`)
  const personal = environment(
    `${home}/.virtualenvs/python3.11`,
    'pyvenv.cfg',
    'home = /usr/bin\nversion_info = 3.11.2\n',
  )
  environment(`${home}/work/my thesis/.venv`, 'pyvenv.cfg', 'version = 3.12.4\n')
  conda(`${home}/miniforge3/envs/geo`, '3.13.1')
  const maps = conda(`${home}/maps/.pixi/envs/default`, '3.10.9')
  command(join(maps, 'bin'), 'R', 'exit 1')
  writeFileSync(`${maps}/conda-meta/r-base-4.4.2-hc737e89_2.json`, '')
  const scratch = conda(`${folder}/scratch/big`, '3.9.7')
  mkdirSync(`${home}/.conda`)
  writeFileSync(`${home}/.conda/environments.txt`, `${scratch}\n/does/not/exist\n`)
  mkdirSync(`${personal}/lib/python3.11/site-packages/ipykernel`, { recursive: true })
  mkdirSync(`${home}/.config/atelier`, { recursive: true })
  const remembered = [home, '/srv/shared'].map((each) => `${each}\t${personal}\n`).join('')
  writeFileSync(`${home}/.config/atelier/environments`, remembered)

  const found = new Map(scan(folder, {}).map((each) => [each.label, each]))
  t.strictSame([...found.keys()].toSorted(), [
    'Python 3.10.9 (pixi maps)',
    'Python 3.11.2 (your environment)',
    'Python 3.12.4 (venv my thesis)',
    'Python 3.13.1 (conda geo)',
    'Python 3.9.7 (conda big)',
    'R 4.4.2 (pixi maps)',
  ])
  t.match(
    found.get('Python 3.11.2 (your environment)'),
    strictly({
      id: `${personal}/bin/python3`,
      kernel: true,
      folders: ['/srv/shared'],
    }),
  )
  t.match(found.get('Python 3.12.4 (venv my thesis)'), { kernel: false, folders: undefined })
})

t.test('knows which versions run without a choice, also before the first session', async (t) => {
  const folder = t.testdir()
  const home = join(folder, 'home')
  const environment = (path: string, version: string) => {
    for (const name of ['python', 'python3']) command(join(path, 'bin'), name, 'exit 1')
    writeFileSync(join(path, 'pyvenv.cfg'), `version = ${version}\n`)
  }
  environment(`${folder}/jupyter/environments/python3.11`, '3.11.2')
  environment(`${home}/thesis/.venv`, '3.12.4')
  environment(`${folder}/scratch/big`, '3.13.1')
  command(`${home}/maps`, 'pyproject.toml', '')
  writeFileSync(`${home}/maps/.pdm-python`, `${folder}/scratch/big/bin/python`)
  python(`${folder}/path`, '3.8.1')
  r(`${folder}/path`, '4.1.0')
  r(`${folder}/opt/R/4.4.1`, '4.4.1')
  const automatic = (places: Partial<VersionPaths>) =>
    scan(folder, places).flatMap(({ label, automaticIn }) =>
      automaticIn ? [[label, automaticIn]] : [],
    )
  t.strictSame(automatic({ jupyterBuild: `${folder}/jupyter` }), [
    ['Python 3.12.4 (venv thesis)', [`${home}/thesis`]],
    ['Python 3.13.1 (venv big)', [`${home}/maps`]],
    ['Python 3.11.2 (your environment)', ['~', '/']],
    [`R 4.1.0 (${folder}/path/bin)`, ['/']],
  ])
  t.strictSame(
    automatic({})[2],
    [`Python 3.8.1 (${folder}/path/bin)`, ['~', '/']],
    'without Jupyter',
  )
})

t.test('knows the Pythons for which pip refuses to install packages', async (t) => {
  const folder = t.testdir()
  const real = (name: string, stdlib: string) => {
    mkdirSync(join(folder, stdlib))
    // A real Python, which only takes another folder for its standard library.
    const code = `import sys, sysconfig; sys.prefix = sys.base_prefix; sysconfig.get_path = lambda name: ${JSON.stringify(join(folder, stdlib))}`
    command(
      `${folder}/opt/python/${name}/bin`,
      'python3',
      `exec /usr/bin/python3 -c ${shellQuote(code)}"\n$2"`,
    )
  }
  real('debian', 'reserved')
  real('free', 'own')
  writeFileSync(join(folder, 'reserved/EXTERNALLY-MANAGED'), '')
  const script = versionsScript({ python: NOWHERE, r: NOWHERE }, join(folder, 'opt'))
  const found = run(script, folder)
    .split('\n')
    .filter((line) => line.includes(folder))
  t.strictSame(
    found.map((line) => [/debian|free/.exec(line)?.[0], line.endsWith('\tmanaged')]),
    [
      ['debian', true],
      ['free', false],
    ],
  )
})

t.test('omits programs that are broken or that the account cannot run', async (t) => {
  const folder = t.testdir()
  python(`${folder}/opt/python/good`, '3.12.1')
  command(`${folder}/opt/python/closed/bin`, 'python3', 'echo', 0o644)
  command(`${folder}/opt/python/broken/bin`, 'python3', 'exit 1')
  command(`${folder}/opt/python/mad/bin`, 'python3', 'echo hello')
  command(`${folder}/opt/R/broken/bin`, 'R', 'echo "not R"')
  mkdirSync(`${folder}/opt/python/folder/bin/python3`, { recursive: true })
  t.strictSame(
    scan(folder, {}).map(({ version }) => version),
    ['3.12.1'],
  )
})

t.test('lists a version once if two paths lead to it', async (t) => {
  const folder = t.testdir()
  const program = python(`${folder}/opt/python/3.12.1`, '3.12.1')
  symlinkSync(program, join(dirname(program), 'python3.12'))
  const again = { paths: [join(dirname(program), 'python3.12')], modules: [] }
  t.equal(scan(folder, { python: again }).length, 1)
})

t.test('ignores lines that do not describe a version', async (t) => {
  const good = 'atelier-version\tpython\topt\t/p\t/p/bin/python3\t3.12.1\t/p\t1'
  for (const [from, to] of [
    ['atelier-version', 'version'],
    ['python\topt', 'perl\topt'],
    ['opt', 'elsewhere'],
    ['/p/bin', 'p/bin'],
    ['3.12.1', '3'],
    ['3.12.1', '<b>3.1'],
  ] as const) {
    t.strictSame(parseVersions(good.replace(from, to)), [], to)
  }
  t.equal(parseVersions(`Welcome!\n${good}\n`).length, 1)
})

/** Returns a script that runs these lines with the functions of chosen-programs.sh. */
function withChosen(versions: ChosenVersions, ...lines: readonly string[]): string {
  const file = '../../src/environments/chosen-programs.sh'
  const functions = programText(new URL(file, import.meta.url))
  return withValues([functions, 'set -eu', ...lines].join('\n'), environmentValues({ versions }))
}

/** Creates a fake environment-modules installation with the module `tools/1`, and returns its variables. */
function modules(folder: string): Record<string, string> {
  mkdirSync(`${folder}/init`, { recursive: true })
  writeFileSync(
    `${folder}/init/sh`,
    `module() { [ "$2" = tools/1 ] || return 1; PATH=${folder}/tools/bin:$PATH; TOOLS=1; export PATH TOOLS; echo loaded; }`,
  )
  python(`${folder}/tools`, '3.9.9')
  r(`${folder}/tools`, '3.6.3')
  return { MODULESHOME: folder }
}

t.test('loads environment modules to find versions and to run them', async (t) => {
  const folder = t.testdir()
  const environment = modules(folder)
  const places = { paths: [], modules: ['tools/1', 'nothing/1'] }
  const script = versionsScript({ python: places, r: places })
  const { stdout } = spawnSync('/bin/sh', ['-c', script], {
    encoding: 'utf8',
    env: { PATH: '/usr/bin:/bin', HOME: folder, ...environment },
  })
  const found = parseVersions(stdout).filter(({ source }) => source === 'module')
  t.strictSame(
    found.map(({ id, label }) => [id, label]),
    [
      ['module:tools/1', 'Python 3.9.9 (module tools/1)'],
      ['module:tools/1', 'R 3.6.3 (module tools/1)'],
    ],
  )
  const [python, r] = found
  if (python === undefined || r === undefined) throw new Error('no version was found')
  command(`${folder}/tools/bin`, 'python3', 'echo "$TOOLS"')
  const byCommand = withChosen({ python, r }, 'add_chosen_commands', 'python3')
  const used = { ATELIER_DIRECTORY: folder, ...environment }
  const { stdout: inCommand } = spawnSync('/bin/sh', ['-c', byCommand], {
    encoding: 'utf8',
    env: { PATH: '/usr/bin:/bin', ...used },
  })
  t.equal(inCommand, '1\n', 'the command loads its module')
  const loaded = withChosen({ python }, 'load_chosen_modules', 'echo "$TOOLS"')
  t.equal(
    spawnSync('/bin/sh', ['-c', loaded], { encoding: 'utf8', env: used }).stdout,
    '1\n',
    'the script loads the module for all commands',
  )
})

t.test('a session runs the commands of the chosen version', async (t) => {
  const folder = join(t.testdir(), "it's here")
  const [chosen] = scan(folder, { r: { paths: [r(`${folder}/R-4`, '4.4.1')], modules: [] } })
  command(`${folder}/R-4/bin`, 'Rscript', 'echo "Rscript $*"')
  const lines = ['add_chosen_commands', 'R --version', 'Rscript a "b c"', 'command -v R']
  const script = withChosen({ ...(chosen && { r: chosen }) }, ...lines)
  t.equal(
    run(script, folder, { ATELIER_DIRECTORY: folder }),
    `R version 4.4.1 (2026-01-01) -- "Nickname"\nRscript a b c\n${folder}/bin/R\n`,
  )
})

function versionsOf(t: Test) {
  const lines = new Set(['python\tpath\t/usr/bin\t/usr/bin/python3\t3.11.2\t/usr\t0'])
  const state = { scans: 0, lines, fails: false, now: 0 }
  const versions = new Versions({
    places: { python: NOWHERE, r: NOWHERE },
    runAs: async (user) => {
      t.equal(user, 'ada')
      state.scans++
      if (state.fails) throw new Error('no Launcher')
      return [...lines].map((line) => `atelier-version\t${line}\n`).join('')
    },
    log: silent,
    now: () => state.now,
  })
  return { versions, state }
}

t.test('caches the list of versions, and keeps it if a new scan fails', async (t) => {
  const { versions, state } = versionsOf(t)
  await Promise.all([versions.list('ada'), versions.list('ada')])
  t.equal(state.scans, 1)
  state.now += 61_000
  state.lines.add('r\tpath\t/usr/bin\t/usr/bin/R\t4.2.2\t/usr/lib/R\t1')
  t.equal((await versions.list('ada')).length, 2)
  state.now += 61_000
  state.fails = true
  t.equal((await versions.list('ada')).length, 2, 'returns the previous list if the scan fails')
})

t.test('a version can be chosen immediately after its installation', async (t) => {
  const { versions, state } = versionsOf(t)
  const wanted = { python: '/new/bin/python3', r: null }
  await t.rejects(versions.choose('ada', 'vscode', wanted), {
    code: 'VERSION_UNUSABLE',
    message: /Python \/new\/bin\/python3 does not exist, or ada cannot run it/,
  })
  state.lines.add('python\tvenv\tnew\t/new/bin/python3\t3.12.1\t/new\t1')
  state.now += 1
  t.match(await versions.choose('ada', 'vscode', wanted), { python: { version: '3.12.1' } })
})

t.test('rejects a Python without ipykernel for Jupyter, and says how to install it', async (t) => {
  const { versions } = versionsOf(t)
  const wanted = { python: '/usr/bin/python3', r: null }
  await t.rejects(versions.choose('ada', 'jupyterlab', wanted), {
    code: 'VERSION_UNUSABLE',
    message: /ipykernel is missing.*\/usr\/bin\/python3 -m pip install ipykernel/,
  })
  t.match(await versions.choose('ada', 'vscode', wanted), { python: { version: '3.11.2' } })
  t.strictSame(await versions.choose('ada', 'jupyterlab', { python: null, r: null }), {})
})

t.test('parses the output of a scan even if a shell profile prints other lines', async () => {
  const path = fc.stringMatching(/^\/[^\t\n\r]{1,20}$/)
  const version = fc.record(
    {
      language: fc.constantFrom('python', 'r'),
      source: fc.constantFrom(...VERSION_SOURCES),
      name: fc.stringMatching(/^[^\t\n\r]{1,10}$/),
      program: path,
      version: fc.stringMatching(/^\d{1,2}(\.\d{1,2}){1,3}$/),
      prefix: path,
      kernel: fc.boolean(),
    },
    { noNullPrototype: true },
  )
  const noise = fc.string({ unit: 'grapheme' }).filter((text) => !text.includes('\n'))
  const placeOf = ({ language, source, name, prefix, version: number }: LanguageVersion) =>
    JSON.stringify([language, source === 'module' ? [name] : [prefix, number]])
  const different = fc.uniqueArray(version, {
    selector: (each) => placeOf(each as unknown as LanguageVersion),
  })
  await fc.assert(
    fc.property(different, noise, (versions, line) => {
      const lines = versions.map(({ kernel, ...rest }) =>
        [
          VERSION_MARK,
          rest.language,
          rest.source,
          rest.name,
          rest.program,
          rest.version,
          rest.prefix,
          kernel ? '1' : '0',
        ].join('\t'),
      )
      const found = parseVersions([line, ...lines, line].join('\n'))
      const read = found.map(({ id, label, ...rest }) => {
        assert.ok(id !== '' && label.includes(rest.version))
        return rest
      })
      assert.deepEqual(read, versions)
    }),
  )
  const field = fc.oneof(fc.constantFrom('python', 'r', 'path', '3.1', '/x', '', '1'), fc.string())
  const broken = fc.array(field, { maxLength: 9 }).map((each) => [VERSION_MARK, ...each].join('\t'))
  await fc.assert(
    fc.property(fc.oneof(broken, fc.string({ unit: 'binary' })), (output) => {
      for (const each of parseVersions(output)) {
        assert.match(each.program, /^\//)
        assert.match(each.version, /^\d+(\.\d+)+$/)
        assert.ok(each.id !== '' && each.prefix !== '')
      }
    }),
  )
})

t.test('finds the Rs of RStudio, by the path that updates keep', async (t) => {
  const root = t.testdir()
  // Without root, the IDEs may be in the home directory, which is searched for conda environments.
  const folder = join(root, 'home')
  r(`${folder}/.rstudio-abcdef/r`, '4.4.3')
  mkdirSync(`${folder}/.rstudio-abcdef/r/conda-meta`)
  writeFileSync(`${folder}/.rstudio-abcdef/r/conda-meta/r-base-4.4.3-0.json`, '')
  symlinkSync(r(`${folder}/unlisted`, '4.3.1'), `${folder}/.rstudio-abcdef/default-r`)
  symlinkSync('.rstudio-abcdef', `${folder}/rstudio`)
  mkdirSync(`${folder}/rstudio/r/lib/R/lib`, { recursive: true })
  writeFileSync(`${folder}/rstudio/r/lib/R/lib/libR.so`, '')
  t.strictSame(
    scan(root, { rstudio: `${folder}/rstudio` }).map((r) => [r.id, r.label, r.static]),
    [
      [`${folder}/rstudio/r/bin/R`, 'R 4.4.3 (installed with RStudio)', undefined],
      [`${folder}/unlisted/bin/R`, `R 4.3.1 (${folder}/unlisted/bin)`, true],
    ],
  )
})

t.test('rejects an R that RStudio cannot run, but only for RStudio', async (t) => {
  const ides = new Ides({ directory: t.testdir(), path: '', log: silent })
  const versions = new Versions({
    places: { python: NOWHERE, r: NOWHERE },
    runAs: async () => `${VERSION_MARK}\tr\tpath\t/usr/bin\t/usr/bin/R\t4.5.1\t/usr/lib/R\t1\n`,
    read: (output) => ides.readVersions(output),
    log: silent,
  })
  const wanted = { python: null, r: '/usr/bin/R' }
  await t.rejects(versions.choose('ada', 'rstudio', wanted), {
    code: 'VERSION_UNUSABLE',
    message:
      'R 4.5.1 (/usr/bin) cannot be used, because RStudio needs R 3.6 to 4.4 on this server.',
  })
  t.match(await versions.choose('ada', 'jupyterlab', wanted), { r: { version: '4.5.1' } })
})
