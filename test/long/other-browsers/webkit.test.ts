import t from 'tap'
import { takeFirstSteps, visit } from './first-steps.ts'
import { startWebKit } from './webkit.ts'

await takeFirstSteps(await visit(t, startWebKit))
