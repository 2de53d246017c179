// Tests Atelier in a source checkout, where users run it with npm scripts.
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { PROJECT } from './tarball-contents.ts'

/** Runs `npm run atelier -- …` of the project in this folder, and returns its output. */
function atelier(folder: string, ...args: readonly string[]): string {
  const script = ['--prefix', PROJECT, 'run', '--silent', 'atelier', '--']
  return execFileSync('npm', [...script, ...args], { cwd: folder, encoding: 'utf8' })
}

t.test('relative paths start at the current folder of the user', (t) => {
  const folder = t.testdir()
  writeFileSync(join(folder, 'own.toml'), '[server]\nport = 4321\n')
  t.match(atelier(folder, 'config', 'check', '--config', 'own.toml'), '4321')
  t.end()
})

t.test('the help explains how to run its examples with npm', (t) => {
  const line = 'In this folder, type "npm run atelier -- …" instead of "atelier …".\n'
  t.ok(atelier(PROJECT, 'session', '--help').endsWith(line))
  t.end()
})

t.test('messages name commands in the form that works in a checkout', (t) => {
  const files = readdirSync(join(PROJECT, 'src'), { recursive: true, encoding: 'utf8' })
  // Setup refuses a server without the package, so its server always has the command.
  for (const file of files.filter(
    (name) => name.endsWith('.ts') && !/^(cli\/)?setup\//.test(name),
  )) {
    const text = readFileSync(join(PROJECT, 'src', file), 'utf8')
    const advice = /.*(?:run|see|root|(?:one|it) with): (?:atelier|npm) .*/i.exec(text)
    t.equal(advice?.[0], undefined, `${file} needs ownCommand()`)
  }
  t.end()
})
