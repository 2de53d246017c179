import t from 'tap'
import { startFirefox } from './firefox.ts'
import { tryOwnPages } from './own-pages.ts'

await tryOwnPages(t, await startFirefox(t))
