import t from 'tap'
import { startFirefox } from './firefox.ts'
import { tryOwnPages } from './own-pages.ts'

t.test('rights in Firefox', async (t) => tryOwnPages(t, await startFirefox(t)))
