import t from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { ReportMissedHints } from '../../src/nodes/missed-hints.ts'

t.test(
  'a node reports after its start and after failed statements, until that succeeds',
  async (t) => {
    const database = { failures: 0, isOut: false, reports: 0 }
    const task = new ReportMissedHints({
      failures: () => database.failures,
      async report() {
        if (database.isOut) throw new AtelierError('DATABASE_UNAVAILABLE')
        database.reports++
      },
    })
    const reportsAfter = async (changes: Partial<typeof database>) => {
      Object.assign(database, changes)
      await task.run()
      return database.reports
    }
    t.equal(await reportsAfter({}), 1, 'the previous process may have been killed')
    t.equal(await reportsAfter({}), 1)
    t.equal(await reportsAfter({ failures: 3, isOut: true }), 1)
    t.equal(await reportsAfter({ isOut: false }), 2)
    t.equal(await reportsAfter({}), 2)
  },
)
