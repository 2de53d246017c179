import { execa } from 'execa'
import t from 'tap'
import { COMMAND_GROUPS } from '../../src/cli/command-groups.ts'
import { atelierProgram } from '../../src/cli/program.ts'
import { fakeApi } from './fixtures/fake-api.ts'
import { testContext } from './fixtures/run.ts'

/** Prints the source files in the loaded bundles, and Node's own loaded modules. */
const PRINT_LOADED = `import { registerHooks } from 'node:module'
let sources = ''
registerHooks({ load(url, context, next) { const loaded = next(url, context); sources += loaded.source ?? ''; return loaded } })
process.on('exit', () => console.error([...sources.match(/^\\/\\/ \\S+$/gm), ...process.moduleLoadList].join('\\n')))`

t.test('each command has the name under which it is loaded', async (t) => {
  for (const name of Object.values(COMMAND_GROUPS).flatMap((group) => Object.keys(group))) {
    const { commands } = await atelierProgram(testContext(), name)
    t.strictSame(
      commands.map((command) => command.name()),
      [name],
    )
  }
})

t.test(
  "a user's command loads no other command, no configuration, no logger and no fetch",
  async (t) => {
    const { environment } = await fakeApi(t, () => [200, { items: [], next: null }])
    const preload = `--import=data:text/javascript,${encodeURIComponent(PRINT_LOADED)}`
    for (const name of ['job', 'session']) {
      const { stderr } = await execa(
        process.execPath,
        [preload, 'dist/src/main.js', name, 'list'],
        { env: environment },
      )
      const lines = stderr.split('\n')
      t.ok(lines.includes(`// src/cli/commands/users/${name}-command.ts`))
      const unneeded = /commands\/(install|operate)|config\/schema|pino|undici|locales\/de/
      t.strictSame(
        lines.filter((line) => unneeded.test(line)),
        [],
      )
    }
  },
)
