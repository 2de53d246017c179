import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { describeSteps } from '../../src/setup/describe-plan.ts'
import { Machine } from '../setup/fixtures/planning.ts'
import { commandLines } from './fixtures/command-lines.ts'
import { blocksOf, codeOf, ROOT, userPages } from './fixtures/pages.ts'

const SHELL = ['sh', 'bash']
/** The files and commands of "atelier setup" on a fresh server. */
const BY_SETUP = describeSteps(new Machine().plan().steps)

/** All commands on the pages, in code blocks and in sentences. */
const shown = userPages().flatMap(({ file, text }) => [
  ...blocksOf(text)
    .filter(({ language }) => SHELL.includes(language))
    .flatMap(({ text: block }) => commandLines(block))
    .map((line) => ({ file, line })),
  ...codeOf(text)
    .flatMap(commandLines)
    .map((line) => ({ file, line })),
])

t.test('each npm script on the pages exists', (t) => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
    scripts: Record<string, string>
  }
  const lines = shown.filter(({ line }) => /^npm (?:run|start|test)\b/.test(line))
  t.ok(lines.length > 5)
  for (const { file, line } of lines) {
    const [, verb = '', ...words] = line.split(' ')
    const script = verb === 'run' ? words.find((word) => !word.startsWith('-')) : verb
    t.ok(script !== undefined && script in scripts, `${file}: ${line}`)
  }
  t.end()
})

t.test('no page uses install with /dev/stdin, which replaces no file on Ubuntu 26.04', (t) => {
  const pages = userPages().filter(({ text }) => /\binstall .*\/dev\/stdin/.test(text))
  t.strictSame(
    pages.map(({ file }) => file),
    [],
  )
  t.end()
})

t.test(
  'no page gives install a numeric owner, which Ubuntu 26.04 refuses without an account',
  (t) => {
    t.strictSame(
      shown.filter(({ line }) => /^install .*-[og] \d/.test(line)),
      [],
    )
    t.end()
  },
)

t.test('each systemd unit on the pages exists', (t) => {
  const units = userPages().flatMap(({ file, text }) => {
    const named = text.match(/\batelier[a-z-]*\.(?:service|socket|slice)\b/g) ?? []
    const called = shown
      .filter((each) => each.file === file && /^(?:systemctl|journalctl) /.test(each.line))
      .flatMap(({ line }) => line.split(' ').filter((word) => /^atelier[a-z-]*$/.test(word)))
      .map((name) => `${name}.service`)
    return [...named, ...called].map((unit) => ({ file, unit }))
  })
  t.ok(units.length > 20)
  for (const { file, unit } of units) {
    const isOurs = ['systemd', 'nginx'].some((folder) => existsSync(join(ROOT, folder, unit)))
    t.ok(isOurs || isMade(file, unit) || BY_SETUP.includes(`/${unit}`), `${file}: ${unit}`)
  }
  t.end()
})

/** True if a command of the page writes this unit. */
function isMade(page: string, unit: string): boolean {
  return shown.some(
    ({ file, line }) => file === page && line === `cat > /etc/systemd/system/${unit}`,
  )
}

t.test('a block of shell is split into its commands', (t) => {
  const block = `atelier node list --user ada | grep x # all
cat > /etc/a <<EOF
atelier no-command
EOF
apt-get install \\
  nginx && atelier doctor`
  t.strictSame(commandLines(block), [
    'atelier node list --user ada',
    'grep x',
    'cat > /etc/a',
    'apt-get install    nginx',
    'atelier doctor',
  ])
  t.end()
})
