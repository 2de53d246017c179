import assert from 'node:assert/strict'
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fc, runs } from '../fixtures/properties.ts'
import { strictly } from '../fixtures/strictly.ts'
import t, { type Test } from 'tap'
import { loadConfig } from '../../src/config/load.ts'
import { ConfigError, type Config } from '../../src/config.ts'

t.test('uses the defaults without a file', (t) => {
  const config = loadConfig({ dataDirectory: '/data' })
  t.match(config, { server: { host: '127.0.0.1', port: 8787 }, data: { directory: '/data' } })
  t.end()
})

t.test('--set overrides the file, and the last --set wins', (t) => {
  const file = fileWith(t, '[server]\nport = 1\nhost = "h"\n')
  const cases: [settings: string[], part: object][] = [
    [[], { server: { host: 'h', port: 1 } }],
    [['server.port=2'], { server: { host: 'h', port: 2 } }],
    [['server.port=2', 'server.port = 3'], { server: { port: 3 } }],
    [['log.level=debug'], { log: { level: 'debug' } }],
    [['"log".level="debug"'], { log: { level: 'debug' } }],
    [['server={port = 4}'], { server: { host: 'h', port: 4 } }],
    [['node.name=a b "c" # d'], { node: { name: 'a b "c" # d' } }],
    [['node.name=a\nserver.port=5'], { node: { name: 'a\nserver.port=5' }, server: { port: 1 } }],
    [['data.directory=/other'], { data: { directory: '/other' } }],
  ]
  for (const [settings, part] of cases)
    t.match(load(file, settings), strictly(part), settings.join(' '))
  t.end()
})

t.test('reports all mistakes at once, each with its line, key, value and a valid form', (t) => {
  const file = fileWith(
    t,
    `port = 80
[server]
host = ""
port = "8080"

[sesions]
idle_after_seconds = 1
[sessions]
idle_after_seconds = -5
start_timout_seconds = 3
[database]
url = "mysql://user:hidden@host/db"
[node]
name = 7
[data]
directory = "relative"
[log]
level = "verbose"
`,
  )
  const settings = ['launcher=1', 'ides.directory=x', 'nothing', '__proto__.polluted=1']
  t.strictSame(problemsOf(file, settings), [
    '--set nothing: write it as key=value, for example server.port=8080',
    `${file}, line 1: port: unknown key; did you mean server.port?`,
    `${file}, line 3: server.host: is ""; it must be a string in quotes that is not empty`,
    `${file}, line 4: server.port: is "8080"; it must be a whole number from 0 to 65535`,
    `${file}, line 6: sesions: unknown table; did you mean sessions?`,
    `${file}, line 9: sessions.idle_after_seconds: is -5; it must be a whole number of seconds above 0, up to 86400`,
    `${file}, line 10: sessions.start_timout_seconds: unknown key; did you mean sessions.start_timeout_seconds?`,
    `${file}, line 12: database.url: is not valid; it must be a URL such as "postgres://user:password@host:5432/database" or "postgres://user:password@one:5432,two:5432/database?target_session_attrs=read-write", with special characters of the password as codes, such as %23 for #`,
    `${file}, line 14: node.name: is 7; it must be a string in quotes of 1 to 63 characters`,
    `${file}, line 16: data.directory: is "relative"; it must be an absolute path, such as "/srv/atelier"`,
    `${file}, line 18: log.level: is "verbose"; it must be one of "debug", "info", "warn", "error", "silent"`,
    '--set launcher: launcher: is 1; it must be a table of keys',
    '--set ides.directory: ides.directory: is "x"; it must be an absolute path, such as "/srv/atelier"',
    '--set __proto__.polluted: __proto__: unknown table; valid names are: server, data, database, node, cluster, gossip, peer, routing, placement, site, auth, accounts, roles, launcher, ides, apps, images, python, r, sessions, profiles, jobs, limits, credentials, issuer, teams, mail, disks, api, audit, metrics, log',
  ])
  t.notOk('polluted' in {})
  t.end()
})

t.test('names the table in mistakes of a user-defined table', (t) => {
  const file = fileWith(
    t,
    '[profiles]\nsmall = 3\n[profiles.large]\ncpu = 4\nmemory_mib = "8 GB"\n[profiles.Bad]\n',
  )
  t.match(
    problemsOf(file, ['profiles.tiny.cpus=0']),
    strictly([
      /line 2: profiles\.small: is 3; it must be a table of keys/,
      /line 4: profiles\.large\.cpu: unknown key; did you mean profiles\.large\.cpus\?/,
      /line 5: profiles\.large\.memory_mib: is "8 GB"; it must be a whole number of MiB/,
      /line 6: profiles\.Bad: is not a valid name; it must .*begin with a letter/,
      /--set profiles\.tiny\.cpus: profiles\.tiny\.cpus: is 0; it must be a number from 0\.01/,
    ]),
  )
  t.end()
})

t.test('the strategy custom needs a program', (t) => {
  const missing =
    'placement.program: is missing; the strategy custom needs the absolute path of a program that chooses the node'
  const file = fileWith(t, '[placement]\nstrategy = "custom"\ntimeout_seconds = 90\n')
  t.strictSame(problemsOf(file, []), [
    `${file}, line 1: ${missing}`,
    `${file}, line 3: placement.timeout_seconds: is 90; it must be a number of seconds above 0, up to 60`,
  ])
  t.strictSame(problemsOf(undefined, ['placement.strategy=custom']), [
    `--set placement.strategy: ${missing}`,
  ])
  const relative = problemsOf(undefined, ['placement.strategy=custom', 'placement.program=x'])
  t.match(
    relative,
    strictly([/^--set placement\.program: placement\.program: is "x"; it must be an absolute/]),
  )
  t.equal(relative.length, 1)
  const right = load(undefined, ['placement.strategy=custom', 'placement.program=/x'])
  t.match(right.placement, { strategy: 'custom', program: '/x', timeout_seconds: 2 })
  t.end()
})

t.test('reports an unreadable file together with the other mistakes', (t) => {
  const broken = fileWith(t, '[server]\nport = \n')
  t.match(problemsOf(broken, ['x']), strictly([/--set x: write it/, /line 2: /]))
  t.match(problemsOf(join(t.testdir(), 'none'), []), strictly([/none: the file does not exist$/]))
  t.match(problemsOf(t.testdir(), []), strictly([/: the file is a directory$/]))
  t.end()
})

t.test('names the line that is not TOML, and what its key needs', (t) => {
  for (const line of ['port = 80;', 'port =', 'port = eighty']) {
    t.match(
      problemsOf(fileWith(t, `[server]\n${line}\n`), []),
      strictly([/line 2: Invalid TOML .*; server\.port must be a whole number from 0 to 65535$/]),
      line,
    )
  }
  t.match(problemsOf(fileWith(t, '# all\n[limits.*]\n'), []), strictly([/line 2: Invalid TOML /]))
  t.end()
})

t.test('names the first line of a table or key that is repeated', (t) => {
  const cases: [text: string, says: string][] = [
    [
      '[server]\nport = 80\n[log]\n[server]\nhost = "::"',
      'line 4: the table [server] already begins in line 1; move the keys below this line there',
    ],
    [
      '[limits."*"]\njobs = 1\n[limits."*"]\nsessions = 1',
      'line 3: the table [limits."*"] already begins in line 1; move the keys below this line there',
    ],
    [
      '[server]\nport = 80\nhost = "::"\nport = 81',
      'line 4: server.port is already set in line 2; keep only one of them',
    ],
    [
      '[server]\r\nport = 80\r\n[server]\r\n',
      'line 3: the table [server] already begins in line 1; move the keys below this line there',
    ],
    [
      '[cluster]\nseeds = []\nseeds = ["a:1", "b:1"]',
      'line 3: cluster.seeds is already set in line 2; keep only one of them',
    ],
  ]
  for (const [text, says] of cases) {
    const file = fileWith(t, text)
    t.strictSame(problemsOf(file, []), [`${file}, ${says}`])
  }
  t.end()
})

t.test('reports a key that lacks the name of its table', (t) => {
  const file = fileWith(t, '[limits]\nsessions = 3\n[profiles]\ncpus = 1\n')
  t.strictSame(
    problemsOf(file, []).map((problem) => problem.slice(file.length + 2)),
    [
      'line 2: limits.sessions: belongs in a table with a name; write it below [limits."*"]',
      'line 4: profiles.cpus: belongs in a table with a name; write it below [profiles.large]',
    ],
  )
  t.end()
})

t.test('rejects a database URL whose password needs codes', (t) => {
  const user = 'postgres://atelier'
  for (const url of [':a#b@h/d', ':a/b@h/d', ':a?b@h/d', ':a@b/c@h/d']) {
    t.match(
      problemsOf(undefined, [`database.url=${user}${url}`]),
      strictly([/as codes, such as %23 for #$/]),
    )
  }
  for (const url of [
    ':a%23b@h:5432/d',
    ':a@b@h/d',
    '@[::1]:5432/d?sslmode=require',
    '@/d?host=/run/x@y',
    '',
  ]) {
    t.equal(load(undefined, [`database.url=${user}${url}`]).database.url, user + url)
  }
  t.end()
})

t.test('the report of an invalid line never contains a secret', (t) => {
  const hidden = 'hunter2-hunter2-hunter2'
  const lines = [
    `[database]\nurl = postgres://u:${hidden}@h/d`,
    `[metrics]\ntoken: ${hidden}`,
    `[metrics]\ntoken = “${hidden}”`,
    `[metrics]\ntokn = ${hidden}`,
    `[metrics]\ntoken = [${hidden}`,
    `token ${hidden}`,
    `; token = "${hidden}"`,
  ]
  for (const text of lines) {
    const problems = problemsOf(fileWith(t, `${text}\n`), []).join('\n')
    t.match(problems, /line \d: /, text)
    t.notMatch(problems, hidden, text)
  }
  t.end()
})

t.test('says that a name with dots needs quotes, with the correct line', (t) => {
  const file = fileWith(
    t,
    '[limits.ada.lovelace]\nsessions = 1\n[limits.a.b.c]\njobs = 1\n[profiles.large.more]\ncpus = 1\n',
  )
  t.match(
    problemsOf(file, []),
    strictly([
      /line 1: limits\.ada\.lovelace: a name with dots needs quotes; write it as: \[limits\."ada\.lovelace"\]$/,
      /line 3: limits\.a\.b: a name with dots needs quotes; write it as: \[limits\."a\.b\.c"\]$/,
      /line 5: profiles\.large\.more: unknown table/,
    ]),
  )
  t.end()
})

t.test('rejects a fraction for a key that needs a whole number', (t) => {
  const cases: [setting: string, says: RegExp][] = [
    ['sessions.stop_idle_after_seconds=14.400', /for 14\.400, write 14400$/],
    ['limits.ada.maximum_age_seconds=604.8', /for 604\.800, write 604800$/],
    ['auth.lifetime_seconds=86.400', /for 86\.400, write 86400$/],
    ['profiles.a.memory_mib=8.192', /for 8\.192, write 8192$/],
    ['server.port=80.5', /is 80\.5; it must be a whole number from 0 to 65535$/],
  ]
  for (const [setting, says] of cases)
    t.match(problemsOf(undefined, [setting]), strictly([says]), setting)
  const short = load(undefined, ['sessions.stop_timeout_seconds=1.5', 'profiles.a.cpus=0.5'])
  t.match(short, { sessions: { stop_timeout_seconds: 1.5 }, profiles: { a: { cpus: 0.5 } } })
  t.end()
})

t.test('rejects a file that is not UTF-8', (t) => {
  const text = '[node]\r\nname = "n"\r\n[data]\r\ndirectory = "/srv/bücher"\r\n'
  const file = fileWith(t, text)
  t.equal(load(file).data.directory, '/srv/bücher', 'Windows line endings')
  writeFileSync(file, text.replaceAll('\n', ''))
  t.equal(load(file).data.directory, '/srv/bücher', 'classic Mac line endings')
  writeFileSync(file, `\ufeff${text}`)
  t.equal(load(file).data.directory, '/srv/bücher', 'a byte-order mark')
  writeFileSync(file, text, 'latin1')
  t.strictSame(problemsOf(file, []), [
    `${file}, line 4: the file is not saved as UTF-8; save it as UTF-8`,
  ])
  const utf16 = [`${file}, line 1: the file is saved as UTF-16; save it as UTF-8`]
  for (const mark of ['\ufeff', '']) {
    const bytes = Buffer.from(`${mark}${text}`, 'utf16le')
    writeFileSync(file, bytes)
    t.strictSame(problemsOf(file, []), utf16)
    writeFileSync(file, bytes.swap16())
    t.strictSame(problemsOf(file, []), utf16)
  }

  const secret = fileWith(t, '')
  chmodSync(secret, 0o600)
  writeFileSync(secret, '\ufeffpostgres://u:bücher@h/d\r\n')
  const named = [`database.url_file=${secret}`]
  t.equal(load(undefined, named).database.url, 'postgres://u:bücher@h/d')
  writeFileSync(secret, 'postgres://u:bücher@h/d', 'latin1')
  t.match(
    problemsOf(undefined, named),
    strictly([/which is not saved as UTF-8; save it as UTF-8 \(line 1\)$/]),
  )
  t.end()
})

t.test('reads a secret from a file, unless every user can read the file', (t) => {
  const directory = t.testdir({
    url: 'postgres://u:p@h/d\n',
    open: 'postgres://x',
    empty: '\n',
    'atelier.toml': '',
  })
  const path = (name: string) => join(directory, name)
  chmodSync(path('url'), 0o640)
  chmodSync(path('open'), 0o644)
  chmodSync(path('empty'), 0o600)
  const file = path('atelier.toml')
  writeFileSync(file, `[database]\nurl_file = "${path('url')}"\n`)
  t.strictSame(load(file).database, { url: 'postgres://u:p@h/d' })

  const cases: [setting: string, problem: RegExp][] = [
    [
      'open',
      /^--set database.url_file: database.url_file: names .*open, which every user of this server can read/,
    ],
    ['empty', /url_file: names .*empty, which is empty$/],
    ['none', /url_file: names .*none, which does not exist$/],
  ]
  for (const [name, problem] of cases) {
    t.match(problemsOf(undefined, [`database.url_file=${path(name)}`]), strictly([problem]), name)
  }
  t.match(
    problemsOf(undefined, ['database.url_file=relative']),
    strictly([/the absolute path of a file/]),
  )
  t.match(problemsOf(undefined, ['database.url_file=7']), strictly([/the absolute path of a file/]))
  t.match(
    problemsOf(file, ['database.url=postgres://h/d']),
    strictly([/is set together with database.url;/]),
  )
  t.match(
    problemsOf(undefined, ['log.level_file=/x']),
    strictly([/unknown key/]),
    'not a secret key',
  )

  writeFileSync(path('url'), 'mysql://h/d')
  t.match(problemsOf(file, []), strictly([/^.*, line 2: database.url: is not valid; /]))
  t.end()
})

t.test('any text results in a configuration or a list of mistakes', async (t) => {
  const words =
    '[server] port = 1 "8" [[ ]] . , { } # \' database url_file log level data \n \r\n é'
  const piece = fc.oneof(fc.constantFrom(...words.split(' ')), fc.string({ maxLength: 5 }))
  const directory = t.testdir()
  const file = join(directory, 'a.toml')
  const text = fc.array(piece, { maxLength: 12 }).map((pieces) => pieces.join(' '))
  await fc.assert(
    fc.property(text, text, (content, setting) => {
      writeFileSync(file, content)
      try {
        loadConfig({ file, settings: [setting], dataDirectory: '/data' })
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error
        assert.ok(error.problems.length > 0 && error.problems.every((problem) => problem !== ''))
      }
    }),
    { numRuns: runs(50) },
  )
})

function fileWith(t: Test, text: string): string {
  return join(t.testdir({ 'atelier.toml': text }), 'atelier.toml')
}

function load(file: string | undefined, settings: readonly string[] = []): Config {
  return loadConfig({ file, settings, dataDirectory: '/data' })
}

function problemsOf(file: string | undefined, settings: readonly string[]): readonly string[] {
  try {
    load(file, settings)
  } catch (error) {
    if (error instanceof ConfigError) return error.problems
    throw error
  }
  return []
}
