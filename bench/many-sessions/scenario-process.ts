// The first process of the private machine. Its arguments are a folder and the plan. It sends its progress as texts, and
// then the measurements. When it exits, the kernel kills the cluster and all sessions.
import type { LoadPlan } from './load-plan.ts'
import { Scenario } from './scenario.ts'
import { startThreeNodes } from './three-nodes.ts'

const [directory = '', plan = ''] = process.argv.slice(2)
process.on('disconnect', () => process.exit(1))
// Accounts must be able to reach their homes and the IDE.
process.umask(0o022)
const say = (text: string) => void process.send?.(text)

say('starting three nodes')
const cluster = await startThreeNodes(directory)
process.send?.(await new Scenario({ cluster, plan: JSON.parse(plan) as LoadPlan, say }).run())
