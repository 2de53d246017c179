import t from 'tap'
import { ProcessTable } from '../../../../src/launcher/plugins/kit/processes.ts'

t.test('callers at about the same time share one process list', async (t) => {
  let [now, looks] = [0, 0]
  const list = () => {
    looks++
    now += 200
    return []
  }
  const table = new ProcessTable({ list, now: () => now })
  table.recent()
  table.recent()
  now += 50
  table.recent()
  t.equal(looks, 1)
  now += 1
  table.recent()
  t.equal(looks, 2)
  table.fresh()
  t.equal(looks, 3, 'fresh() always reads a new list')
})
