import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { OWN_RUNTIME } from '../../src/ides/runtime/own-runtime.ts'

const ATELIER_RUNTIME = join(OWN_RUNTIME.parent, OWN_RUNTIME.id)

/** Runs a script in a session whose command R prints this version. */
async function inSession(HOME: string, version: string, script: string): Promise<string> {
  const start = `set -eu; . "$ATELIER_RUNTIME/environments/lasting-commands.sh"
    tell() { echo "$1"; }; sbatch() { :; }
    ATELIER_DIRECTORY=$(mktemp -d -p ~); bin=$ATELIER_DIRECTORY/bin; mkdir "$bin"; PATH=$bin:$PATH:$bin
    echo 'echo ${version}' >"$bin/R"; chmod +x "$bin/R"
    use_lasting_commands`
  return (await execa('sh', ['-c', `${start}\n${script}`], { env: { HOME, ATELIER_RUNTIME } }))
    .stdout
}

t.test('commands outlive the folder of their session, and equal ones share a copy', async (t) => {
  const home = t.testdir()
  const versions = ['4.4', '4.5', '4.4']
  const script = 'rm -r "$ATELIER_DIRECTORY"; R; echo "$PATH" | grep -F "$bin" || :'
  t.strictSame(await Promise.all(versions.map((each) => inSession(home, each, script))), versions)
  t.equal(readdirSync(join(home, '.local/share/atelier/commands')).length, 2)
})

t.test(
  'if the home takes no copy, the session keeps its commands and says what sbatch lacks',
  async (t) => {
    const home = t.testdir()
    writeFileSync(join(home, '.local'), '')
    t.match(await inSession(home, '4.4', 'R'), /^Jobs that you submit here with sbatch .*\n4\.4$/)
  },
)
