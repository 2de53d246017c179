import { getEventListeners, once } from 'node:events'
import t from 'tap'
import { withinTime } from '../../src/system/within-time.ts'

const HOUR = 3_600_000
const reasonOf = async (signal: AbortSignal): Promise<unknown> => {
  if (!signal.aborted) await once(signal, 'abort')
  return signal.reason
}

t.test('work is cancelled after its time, or with the signal', async (t) => {
  const outer = new AbortController()
  t.match(await withinTime(1, outer.signal, reasonOf), { name: 'TimeoutError' })
  const waiting = withinTime(HOUR, outer.signal, reasonOf)
  outer.abort('stopping')
  t.equal(await waiting, 'stopping')
  t.equal(await withinTime(HOUR, outer.signal, reasonOf), 'stopping')
})

t.test('finished work leaves nothing at the signal', async (t) => {
  const { signal } = new AbortController()
  await withinTime(HOUR, signal, async () => {})
  await t.rejects(withinTime(HOUR, signal, () => Promise.reject(new Error('no'))))
  t.strictSame(getEventListeners(signal, 'abort'), [])
})
