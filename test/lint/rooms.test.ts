import t from 'tap'
import { refusedBy } from './fixtures.ts'

/** Uses double quotes, because the test runner rewrites imports in single quotes. */
const from = (path: string) => `from "${path}"`

t.test('the linter refuses imports that do not point down the source tree', async (t) => {
  const refused = {
    'src/api/same-line.ts': `import { a } ${from('../gateway/a.ts')}`,
    'src/config.ts': `export * ${from('./sessions/a.ts')}`,
    'src/jobs/on-demand.ts': 'await import("../database/a.ts")',
    'src/launcher/plugins/grid-engine/inner.ts': `import { a } ${from('../kit/answers.ts')}`,
    'src/launcher/plugins/grid-engine/package.ts': `import { z } ${from('zod')}`,
    'src/launcher/plugins/kit/plugin.ts': `import { a } ${from('../local/a.ts')}`,
    'src/launcher/plugins/slurm/other-plugin.ts': `import { a } ${from('../local/a.ts')}`,
    'src/system/type.ts': `import type { A } ${from('../config.ts')}`,
    'src/unknown/room.ts': 'export const a = 1',
  }
  const accepted = {
    'src/api/down.ts': `import { a } ${from('../errors.ts')}`,
    'src/config/own-room.ts': `import { a } ${from('../config.ts')}`,
    'src/launcher/plugins/grid-engine/kit.ts': `import { a } ${from('../kit/index.ts')}`,
    'src/launcher/plugins/slurm/kit.ts': `import { a } ${from('../kit/a.ts')}`,
    'test/any.ts': `import { a } ${from('../src/cli/a.ts')}`,
  }
  t.strictSame(refusedBy(t, 'room-order', { ...refused, ...accepted }), Object.keys(refused))
})
