import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { DEFECTS } from '../chaos/defects.ts'
import { LAB_DEFECTS } from '../chaos/lab/defects.ts'
import { BUILT_PROGRAM } from '../fixtures/cluster.ts'

// The long tests that plant these defects run only now and then.
t.test('each defect for the checkers of chaos still fits the built program', async (t) => {
  const folder = dirname(BUILT_PROGRAM)
  const program = readdirSync(folder)
    .filter((name) => name.endsWith('.js'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n')
  for (const { text, correct } of [...Object.values(DEFECTS), ...Object.values(LAB_DEFECTS)]) {
    t.ok(correct.test(program), text)
  }
})
