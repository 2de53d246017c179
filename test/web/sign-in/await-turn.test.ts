import t from 'tap'
import { ApiError } from '../../../src/web/api/api.ts'
import { awaitTurn } from '../../../src/web/sign-in/await-turn.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'

const WAIT = { node: 'node-1', ticket: 't', ahead: 3 }

/** Returns an API whose requests fail with these codes, and then succeed. */
function failingWith(...codes: string[]) {
  return {
    async request<T>(): Promise<T> {
      const code = codes.shift()
      if (code !== undefined) throw new ApiError(code, 503, code)
      return null as T
    },
  }
}

t.test('a waiting sign-in outlasts a node that does not respond, but not a refusal', async (t) => {
  const { pass } = fakeTimers(t)
  const wait = (...codes: string[]) => awaitTurn(failingWith(...codes), WAIT, () => {})
  await Promise.all([
    t.resolves(wait('NODE_STOPPING', 'NETWORK', 'UNKNOWN', 'NODE_UNREACHABLE')),
    t.rejects(wait('NETWORK', 'SIGN_IN_TIMED_OUT'), { code: 'SIGN_IN_TIMED_OUT' }),
    t.rejects(wait('NAME_SERVICE_UNAVAILABLE'), { code: 'NAME_SERVICE_UNAVAILABLE' }),
    t.rejects(wait(...Array.from({ length: 100 }, () => 'NETWORK')), { code: 'NETWORK' }),
    pass(300_000),
  ])
})
