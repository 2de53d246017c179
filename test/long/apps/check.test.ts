import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { placeEchoApp } from '../../fixtures/sessions/apps.ts'

t.test('atelier app check names the setting that is probably wrong', async (t) => {
  const { atelier, user, configure } = await startConfigurable(['launcher.private_ports=none'])
  const echo = await placeEchoApp(await dataDirectory(t))
  const cli = new TestCli({ directory: atelier.directory })
  const cases: Record<string, [table: object, code: number, says: RegExp]> = {
    good: [
      { command: `${echo} "$ATELIER_SOCKET"` },
      0,
      /^good starts, and its page opens\. If it has a WebSocket/,
    ],
    path: [
      { command: `${echo} "$ATELIER_SOCKET" $ATELIER_BASE_PATH` },
      1,
      /status 404\. keep_path is/,
    ],
    open: [{ command: `${echo} $ATELIER_PORT` }, 1, /Every account of this host can use it/],
    ignored: [
      { command: `${echo} $ATELIER_PORT`, secret_header: 'X-Token' },
      1,
      /It ignores the secret/,
    ],
    desktop: [{ command: 'exec sleep 1000', kind: 'desktop' }, 0, /page and WebSocket open/],
    wide: [
      { command: `${echo} $ATELIER_PORT '' ::`, secret_header: 'X-Token' },
      1,
      /on all interfaces/,
    ],
    crash: [
      { command: 'echo No licence. >&2; exit 3' },
      1,
      /exit code 3\..*Its last output:.*No licence\./s,
    ],
    screen: [{ command: 'exec no-such-program', kind: 'desktop' }, 1, /no-such-program: not found/],
    daemon: [{ command: 'sleep 1000 &' }, 1, /must run the app in the foreground/],
    module: [{ command: 'true', modules: ['none'] }, 1, /exit code 1\..*module/s],
    port: [
      { command: `${echo} 0` },
      1,
      /did not answer.*It listens on port \d+\. Its command must use/s,
    ],
  }
  const apps = Object.fromEntries(Object.entries(cases).map(([name, [table]]) => [name, table]))
  await configure(stringify({ apps }))
  const withTls = ['--set', 'routing.public_url="https://bench.example"']
  t.match(await cli.run('app', 'check', 'desktop', ...withTls), { code: 0 }, 'behind TLS')
  for (const [name, [, code, says]] of Object.entries(cases)) {
    if (name === 'port')
      await configure(stringify({ apps, sessions: { start_timeout_seconds: 30 } }))
    t.match(await cli.run('app', 'check', name), { code, stdout: says }, name)
  }
  t.strictSame((await user.request<{ items: [] }>('GET', '/api/v1/sessions')).body.items, [])
  t.match(await cli.run('session', 'start', 'emacs'), {
    code: 2,
    stderr: /Allowed choices are jupyterlab, .*, good, /,
  })
})
