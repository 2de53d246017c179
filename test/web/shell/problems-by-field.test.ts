import t from 'tap'
import { ApiError } from '../../../src/web/api/api.ts'
import { problemsByField } from '../../../src/web/shell/problems-by-field.ts'

const FIELDS = ['args', 'webhook', 'profile', 'cron'] as const
const told = (code: string, message: string) =>
  problemsByField(new ApiError(code, 400, message), FIELDS)

t.test('shows problems from the server at the fields that they name', async (t) => {
  t.same(problemsByField(null, FIELDS), { fields: {}, rest: null })
  t.same(told('BAD_REQUEST', 'args.0: too long; webhook: must be an address.'), {
    fields: { args: 'Too long.', webhook: 'Must be an address.' },
    rest: null,
  })
  t.same(told('BAD_REQUEST', 'request.args: no; no.; cron: never matches a date.'), {
    fields: { args: 'No; no.', cron: 'Never matches a date.' },
    rest: null,
  })
  t.same(told('PROFILE_UNKNOWN', 'There is no such profile.'), {
    fields: { profile: 'There is no such profile.' },
    rest: null,
  })
})

t.test('shows other messages unchanged', async (t) => {
  const message = 'A notebook accepts no arguments: really; yes.'
  t.same(told('BAD_REQUEST', message), { fields: {}, rest: message })
  t.same(told('BAD_REQUEST', 'body: odd; args: no.'), {
    fields: { args: 'No.' },
    rest: 'body: odd',
  })
  t.same(told('LIMIT_REACHED', 'args: no.'), { fields: {}, rest: 'args: no.' })
  t.same(problemsByField(new Error('args: no.'), FIELDS), { fields: {}, rest: 'args: no.' })
})
