import t from 'tap'
import { startFirefox } from './firefox.ts'
import { trySandbox } from './sandbox.ts'

t.test("users' pages in Firefox", async (t) => trySandbox(t, await startFirefox(t)))
