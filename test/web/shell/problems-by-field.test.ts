import t from 'tap'
import { ApiError } from '../../../src/web/api/api.ts'
import { problemsByField, problemText } from '../../../src/web/shell/problems-by-field.ts'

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
    rest: 'Body: Odd.',
  })
  t.same(told('LIMIT_REACHED', 'args: no.'), { fields: {}, rest: 'args: no.' })
  t.same(problemsByField(new Error('args: no.'), FIELDS), { fields: {}, rest: 'args: no.' })
})

t.test('names a field by its label, and a limit in plain words', async (t) => {
  const text = (message: string) =>
    problemText(new ApiError('BAD_REQUEST', 400, message), { users: 'User names' })
  t.equal(text('users: bob: This user is locked.'), 'User names: bob: This user is locked.')
  t.equal(
    text(
      'name: Too big: expected string to have <=100 characters; expiresInDays: Too small: expected number to be >=1.',
    ),
    'Name: Must have at most 100 characters. Expires in days: Must be at least 1.',
  )
})
