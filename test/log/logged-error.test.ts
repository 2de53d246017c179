import t from 'tap'
import { AtelierError } from '../../src/errors.ts'
import { loggedError } from '../../src/log/logged-error.ts'

t.test('a timeout of the database is logged with its cause, and without a stack', async (t) => {
  const cause = new Error('Query read timeout')
  const line = JSON.stringify(
    loggedError(new AtelierError('DATABASE_UNAVAILABLE', undefined, { cause })),
  )
  t.match(line, 'Query read timeout')
  t.notMatch(line, 'stack')
  t.match(JSON.stringify(loggedError(new TypeError('a defect'))), '"stack":"TypeError: a defect')
})
