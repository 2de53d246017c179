import t from 'tap'
import { reloadOnce, type TabStorage } from '../../../src/web/shell/load-later.tsx'

/** A browser tab whose server responds. `reloads` counts the reloads of its page. */
function tab() {
  const kept = new Map<string, string>()
  const parts = {
    reloads: 0,
    time: Date.parse('2026-01-01'),
    storage: (): TabStorage => ({
      getItem: (key) => kept.get(key) ?? null,
      setItem: (key, value) => void kept.set(key, value),
    }),
    now: () => parts.time,
    isServerUp: async () => true,
    reload: () => void parts.reloads++,
  }
  return parts
}

t.test('reloads a page at most once a minute', async (t) => {
  const parts = tab()
  t.equal(await reloadOnce(parts), true)
  parts.time += 59_000
  t.equal(await reloadOnce(parts), false)
  t.equal(parts.reloads, 1)
  parts.time += 2000
  t.equal(await reloadOnce(parts), true)
})

t.test('does not reload if the server does not respond or the tab has no storage', async (t) => {
  const parts = tab()
  t.equal(await reloadOnce({ ...parts, isServerUp: async () => false }), false)
  t.equal(await reloadOnce({ ...parts, isServerUp: () => Promise.reject(new Error()) }), false)
  const storage = () => {
    throw new Error('forbidden')
  }
  t.equal(await reloadOnce({ ...parts, storage }), false)
  t.equal(parts.reloads, 0)
  t.equal(await reloadOnce(parts), true, 'a skipped reload does not count')
})
