import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { parseProjects } from '../../../src/api/projects/parse-projects.ts'
import { projectsScript } from '../../../src/api/projects/projects-script.ts'
import { Projects } from '../../../src/api/projects/projects.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { strictly } from '../../fixtures/strictly.ts'

/** Creates a home directory, with functions that write files and find projects in it. */
function homeOf(t: Test) {
  const home = join(t.testdir(), 'the home of alice')
  mkdirSync(home)
  const write = (path: string, text = '', minutesAgo = 0): void => {
    const file = join(home, path)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
    const at = new Date(Date.now() - minutesAgo * 60_000)
    utimesSync(file, at, at)
  }
  const printed = (path = '/usr/bin:/bin'): string =>
    execFileSync('/bin/sh', ['-c', projectsScript()], {
      cwd: '/',
      env: { PATH: path, HOME: home },
      encoding: 'utf8',
      timeout: 30_000,
    })
  return { home, write, printed, found: () => parseProjects(printed(), home) }
}

t.test('finds projects in the home directory, most recently used first', (t) => {
  const { home, write, found } = homeOf(t)
  write('work/thesis/.git/HEAD', 'ref: refs/heads/a/branch\n', 50)
  write('work/thesis/thesis.Rproj', 'Version: 1.0\n', 60)
  write('detached/.git/HEAD', '1234567890abcdef\n', 10)
  write('linked/.git', 'gitdir: ../work/thesis/.git/worktrees/linked\n')
  write('work/thesis/.git/worktrees/linked/HEAD', 'ref: refs/heads/other', 30)
  write('it is "odd" $(touch x) `y`/.git/HEAD', 'ref: refs/heads/main\n', 40)
  write('opened/file.txt')
  write('with space/file.txt')
  write(
    '.local/share/atelier/vscode/opened/1.json',
    `{"query": {"folder": "${home}/with space"}}`,
    20,
  )
  write('.local/share/atelier/vscode/opened/2.json', `{"query": {"folder": "${home}/gone"}}`, 20)
  write(
    '.config/Code/User/workspaceStorage/a/workspace.json',
    `{ "folder": "file://${home.replaceAll(' ', '%20')}/opened" }`,
  )
  write('deep/a/b/c/d/e/.git/HEAD', 'ref: refs/heads/main\n')
  write('node_modules/some/.git/HEAD', 'ref: refs/heads/main\n')
  write('.cache/some/.git/HEAD', 'ref: refs/heads/main\n')
  write('.git/HEAD', 'ref: refs/heads/of-the-home\n')
  write('lists/far.Rproj', '', 70)
  write(
    '.local/share/rstudio/monitored/lists/project_mru',
    '~/lists/far.Rproj\t"Far"\n/none/x.Rproj\n',
  )
  write(
    '.jupyter/lab/workspaces/default-37a8.jupyterlab-workspace',
    JSON.stringify({
      data: {
        'docmanager:recents': {
          opened: [
            { root: '~', path: 'notebooks/a b.ipynb', contentType: 'notebook' },
            { root: home, path: 'data', contentType: 'directory' },
            { root: '~', path: 'top.ipynb', contentType: 'notebook' },
          ],
          closed: [],
        },
      },
      metadata: { id: 'default' },
    }),
    15,
  )
  symlinkSync('/', join(home, 'everything'))
  const { projects, complete } = found()
  t.equal(complete, true)
  const told = projects.map(({ path, kind, branch }) => [path.slice(home.length + 1), kind, branch])
  t.strictSame(told, [
    ['opened', 'vscode', null],
    ['detached', 'git', null],
    ['data', 'jupyter', null],
    ['notebooks', 'jupyter', null],
    ['with space', 'vscode', null],
    ['linked', 'git', 'other'],
    ['it is "odd" $(touch x) `y`', 'git', 'main'],
    ['work/thesis', 'rstudio', 'a/branch'],
    ['lists', 'rstudio', null],
  ])
  const first = projects.find(({ name }) => name === 'detached')
  t.ok(Math.abs((first?.lastUsedAt?.getTime() ?? 0) - (Date.now() - 600_000)) < 60_000)
  t.end()
})

t.test('ignores invalid lines in the output of the script', (t) => {
  const line = (...fields: string[]) => `ATELIER-PROJECT\t${fields.join('\t')}`
  const lines = [
    line('git', 'not/absolute', ''),
    line('other', '/a', ''),
    line('git', '/home/a/b/../c/', 'main', 'HEAD'),
    'ATELIER-TIME\tx\tHEAD',
    line('git', '/home/a/d'),
    `ATELIER-JUPYTER\t1\t{"data":`,
    `ATELIER-JUPYTER\t1\t{"data":{"docmanager:recents":{"opened":[{"root":"~","path":"../../etc/x","contentType":"file"}]}}}`,
    'noise',
  ]
  const { projects, complete } = parseProjects(lines.join('\n'), '/home/a')
  t.equal(complete, false)
  t.strictSame(
    projects.map(({ path, lastUsedAt, branch }) => [path, lastUsedAt, branch]),
    [
      ['/etc', new Date(1000), null],
      ['/home/a/c', null, 'main'],
    ],
  )
  t.end()
})

t.test('the number of programs does not depend on the number of projects', (t) => {
  const { home, write, printed } = homeOf(t)
  const bin = join(home, '.bin')
  const log = join(home, '.started')
  mkdirSync(bin)
  for (const name of [
    'find',
    'grep',
    'head',
    'ls',
    'sed',
    'sort',
    'stat',
    'tail',
    'timeout',
    'xargs',
  ]) {
    const text = `#!/bin/sh\necho ${name} >>'${log}'\nexec /usr/bin/${name} "$@"\n`
    writeFileSync(join(bin, name), text, { mode: 0o755 })
  }
  const programsFor = (count: number) => {
    for (let n = 0; n < count; n++) {
      write(`p${n}/.git/HEAD`, 'ref: refs/heads/main\n')
      write(`p${n}/p.Rproj`)
      write(`.local/share/atelier/vscode/opened/${n}.json`, `{"folder": "${home}/p${n}"}`)
    }
    writeFileSync(log, '')
    t.equal(parseProjects(printed(bin), home).projects.length, count)
    return readFileSync(log, 'utf8').split('\n').toSorted()
  }
  t.strictSame(programsFor(1), programsFor(20))
  t.end()
})

t.test('returns at most 100 projects, and none for an empty home directory', (t) => {
  const { write, found } = homeOf(t)
  t.strictSame(found(), { projects: [], unsavedNotebooks: [], complete: true })
  for (let n = 0; n < 230; n++) write(`p${n}/.git/HEAD`, 'ref: refs/heads/main\n')
  t.equal(found().projects.length, 100)
  t.end()
})

t.test(
  'scans a home directory at most once a minute, and less often after an incomplete scan',
  async (t) => {
    let now = 0
    let answer = 'ATELIER-PROJECTS-END\n'
    let asked = 0
    const projects = new Projects({
      runAs: async () => {
        asked += 1
        if (answer === '') throw new Error('no Launcher')
        return answer
      },
      homeOf: async () => '/home/a',
      log: silent,
      now: () => now,
    })
    await Promise.all([projects.list('a'), projects.list('a')])
    t.equal(asked, 1)
    await projects.list('b')
    t.equal(asked, 2)
    now = 59_000
    await projects.list('a')
    t.equal(asked, 2)
    now = 61_000
    answer = 'ATELIER-PROJECT\tgit\t/home/a/x\tmain\n'
    t.match(await projects.list('a'), strictly({ complete: false, projects: [{ name: 'x' }] }))
    now = 200_000
    await projects.list('a')
    t.equal(asked, 3, 'a scan that hangs may leave a process behind')
    now = 400_000
    answer = ''
    await t.rejects(projects.list('a'), /no Launcher/)
    await t.rejects(projects.list('a'), /no Launcher/)
    t.equal(asked, 5, 'retries immediately if the scan could not start')
  },
)

t.test('a named pipe without a writer does not block the scan', (t) => {
  const { home, write, found } = homeOf(t)
  write('a/.git/HEAD', 'ref: refs/heads/main\n')
  for (const list of [
    '.local/share/rstudio/monitored/lists/project_mru',
    '.jupyter/lab/workspaces/x',
  ]) {
    mkdirSync(dirname(join(home, list)), { recursive: true })
    execFileSync('mkfifo', [join(home, list)])
  }
  t.match(found(), strictly({ complete: true, projects: [{ name: 'a' }] }))
  t.end()
})

t.test('finds unsaved versions of notebooks, the newest first', async (t) => {
  const { home, write, found } = homeOf(t)
  const folder = '.local/share/atelier/jupyter/unsaved'
  write('a study/n.ipynb')
  write(`${folder}/page1${home}/a study/n.ipynb`, '{}', 10)
  write(`${folder}/page2/nowhere/$(gone).ipynb`, '{}', 5)
  write(`${folder}/.page3`, 'a write that is under way')
  t.strictSame(
    found().unsavedNotebooks.map(({ path, versionPath, missing }) => [path, versionPath, missing]),
    [
      ['/nowhere/$(gone).ipynb', `${home}/${folder}/page2/nowhere/$(gone).ipynb`, true],
      [`${home}/a study/n.ipynb`, `${home}/${folder}/page1${home}/a study/n.ipynb`, false],
    ],
  )
})

t.test('a search that has found an unsaved notebook is not cached', async (t) => {
  const outputs = [
    'ATELIER-UNSAVED\t1\t0\tpage/n.ipynb\nATELIER-PROJECTS-END',
    'ATELIER-PROJECTS-END',
  ]
  const runAs = async () => outputs.shift() ?? ''
  const projects = new Projects({ runAs, homeOf: async () => '/home/a', log: silent, now: () => 0 })
  t.equal((await projects.list('a')).unsavedNotebooks.length, 1)
  t.equal((await projects.list('a')).unsavedNotebooks.length, 0)
})
