// Runs the property tests of `npm test` with many more examples. The other tests in these files also run, but are fast.
import { env } from 'node:process'
import t from 'tap'

env['ATELIER_TEST_RUNS'] = '30'
let loaded: (value?: unknown) => void = () => undefined
t.test('all files are loaded', () => new Promise((resolve) => (loaded = resolve)))
await import('../../config/diagnostics/key-lines.test.ts')
await import('../../config/load.test.ts')
await import('../../config/settings.test.ts')
await import('../../jobs/output/output-writer.test.ts')
await import('../../jobs/output/reading.test.ts')
await import('../../gateway/proxy/headers.test.ts')
await import('../../gateway/proxy/paths.test.ts')
await import('../../gateway/proxy/route.test.ts')
await import('../../sessions/log-tail.test.ts')
await import('../../web/jobs/new/arguments.test.ts')
await import('../../web/output/ansi-spans.test.ts')
await import('../../web/output/escape-sequences.test.ts')
await import('../../web/start/output-text.test.ts')
loaded()
