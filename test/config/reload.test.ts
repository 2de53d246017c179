import t from 'tap'
import { LiveConfig } from '../../src/config/live-config.ts'
import { loadConfig } from '../../src/config/load.ts'
import { planReload } from '../../src/config/reload.ts'
import { ConfigError, type Config } from '../../src/config.ts'
import { strictly } from '../fixtures/strictly.ts'

const config = (...settings: string[]) => loadConfig({ settings, dataDirectory: '/data' })

t.test('applies reloadable changes, and lists keys that need a restart', (t) => {
  const present = config()
  const next = config('log.level=debug', 'sessions.idle_after_seconds=5', 'server.port=1')
  t.strictSame(planReload(present, next), {
    config: config('log.level=debug', 'sessions.idle_after_seconds=5'),
    changed: ['sessions.idle_after_seconds', 'log.level'],
    needRestart: ['server.port'],
  })
  t.strictSame(planReload(present, present), { config: present, changed: [], needRestart: [] })
  const withUrl = config('database.url=postgres://h/d')
  t.strictSame(planReload(withUrl, present).needRestart, ['database.url'], 'a removed key')
  t.strictSame(planReload(withUrl, present).config, withUrl)
  t.end()
})

t.test('keeps the last valid configuration if the new one is invalid', (t) => {
  const live = new LiveConfig(config())
  const heard: Config[] = []
  live.onChange((each) => heard.push(each))
  const wrong = () => {
    throw new ConfigError(['log.level: is "x"'])
  }
  t.match(live.reload(wrong), strictly([{ level: 'error', about: ['log.level: is "x"'] }]))
  t.strictSame(live.config, config())
  t.strictSame(heard, [])

  t.match(
    live.reload(() => config('log.level=warn', 'server.port=1')),
    strictly([
      { level: 'info', about: ['log.level'] },
      { level: 'warn', about: ['server.port'] },
    ]),
  )
  t.strictSame(heard, [config('log.level=warn')])
  t.match(
    live.reload(() => config('log.level=warn')),
    strictly([{ level: 'info', about: [] }]),
  )
  t.equal(heard.length, 1, 'does not call listeners if nothing has changed')
  t.throws(() => live.reload(() => JSON.parse('{')), SyntaxError, 'other errors are thrown')
  t.end()
})

t.test('the outcome of a reload has the names of keys, and no values or messages', async (t) => {
  const live = new LiveConfig(config())
  const outcomes: unknown[] = []
  live.onOutcome((outcome) => outcomes.push(outcome))
  live.reload(() => config('log.level=debug', 'database.url="postgres://a:hidden@db/a"'))
  live.reload(() => config('log.level=hidden'))
  t.strictSame(outcomes, [
    { changed: ['log.level'], needRestart: ['database.url'] },
    { mistakes: 1 },
  ])
})

t.test('a reload names only what has changed in named tables', async (t) => {
  const changes = (before: string[], after: string[]) =>
    planReload(config(...before), config(...after)).changed
  const [ada, staff] = ['limits.ada.cpus=2', 'limits."@staff".cpus=4']
  t.strictSame(changes([ada], [ada, staff, 'log.level=debug']), [
    'log.level',
    'limits."@staff" (added)',
  ])
  t.strictSame(changes([], [ada]), ['limits.ada (added)'])
  t.strictSame(changes([ada, staff], [staff]), ['limits.ada (removed)'])
  t.strictSame(
    changes([ada, staff], [ada, 'limits."@staff".cpus=8', 'limits.ada.jobs=1']).toSorted(),
    ['limits."@staff".cpus', 'limits.ada.jobs'],
  )
  t.strictSame(changes([ada, staff], [staff, ada]), ['limits (order)'])
})
