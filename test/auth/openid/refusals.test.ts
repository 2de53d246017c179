import t from 'tap'
import { isLapse } from '../../../src/auth/openid/refusals.ts'

const FRESH = { hasRunOut: false, mayBeUsed: false }

t.test('a refusal is a lapse if it names the token, or the token may be over', async (t) => {
  for (const text of [
    'Token is not active',
    'Offline session not active',
    'AADSTS70043: expired',
  ]) {
    t.ok(isLapse(text, FRESH), text)
    t.notOk(isLapse(`Not: ${text}`, FRESH), 'only the beginning counts')
  }
  t.ok(isLapse('', { ...FRESH, hasRunOut: true }))
  t.ok(isLapse('', { ...FRESH, mayBeUsed: true }))
})

t.test('a refusal that names a disabled user is never a lapse', async (t) => {
  const over = { hasRunOut: true, mayBeUsed: true }
  for (const text of ['User disabled', 'AADSTS50057: disabled']) {
    t.notOk(isLapse(text, over), text)
    t.ok(isLapse(`Not: ${text}`, over), 'only the beginning counts')
  }
})
