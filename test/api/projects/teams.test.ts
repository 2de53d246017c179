import { execFileSync } from 'node:child_process'
import { readdirSync, readlinkSync, rmSync } from 'node:fs'
import t, { type Test } from 'tap'
import { parseProjects } from '../../../src/api/projects/parse-projects.ts'
import { projectsScript } from '../../../src/api/projects/projects-script.ts'

/** Creates a home and the directory of teams with these contents. `search` returns the kinds and paths of the projects. */
function site(t: Test, home: object, teams: object) {
  const top = t.testdir({ home, teams: { '.atelier-teams': '', ...teams } } as never)
  const search = (directory = `${top}/teams`) => {
    const env = { PATH: '/usr/bin:/bin', HOME: `${top}/home` }
    const printed = String(execFileSync('/bin/sh', ['-c', projectsScript(directory)], { env }))
    const { projects } = parseProjects(printed, env.HOME)
    return projects.map(({ kind, path }) => `${kind} ${path.slice(top.length)}`).toSorted()
  }
  return { top, search }
}

t.test('team folders and their projects appear below ~/teams', (t) => {
  const lab = { study: { '.git': { HEAD: 'ref: refs/heads/main\n' } }, piped: { '.git': {} } }
  const { top, search } = site(t, {}, { lab, gone: {} })
  execFileSync('mkfifo', [`${top}/teams/lab/piped/.git/HEAD`])
  t.strictSame([search(''), readdirSync(`${top}/home`)], [[], []], 'not without the directory')
  t.strictSame(search(), [
    'git /home/teams/lab/study',
    'team /home/teams/gone',
    'team /home/teams/lab',
  ])
  rmSync(`${top}/teams/gone`, { recursive: true })
  search()
  t.strictSame(readdirSync(`${top}/home/teams`), ['lab'])
  t.end()
})

t.test("the user's own entries of ~/teams stay", (t) => {
  const own = { lab: { notes: 'mine' }, broken: t.fixture('symlink', '/nowhere') }
  const { top, search } = site(t, { teams: own }, { lab: {} })
  t.strictSame(search(), ['team /teams/lab'])
  t.strictSame(readdirSync(`${top}/home/teams/lab`), ['notes'])
  t.equal(readlinkSync(`${top}/home/teams/broken`), '/nowhere')
  t.end()
})

t.test('a user without teams gets no ~/teams', (t) => {
  const { top, search } = site(t, {}, {})
  t.strictSame([search(), readdirSync(`${top}/home`)], [[], []])
  t.end()
})
