// The first process of the private machine. Its arguments are a folder, the name of a scenario and the plan. It sends its
// progress as texts, and then the measurements. When it exits, the kernel kills the cluster and all sessions.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { LectureHall, SCRIPT } from './lecture-hall.ts'
import { type LoadPlan, SERVERS } from './load-plan.ts'
import { startCluster } from './private-cluster.ts'
import { Scenario } from './scenario.ts'

/** A class of this size warms up the server. */
const WARM_UP_STUDENTS = 5

const [directory = '', scenario = '', planText = ''] = process.argv.slice(2)
const plan = JSON.parse(planText) as LoadPlan
process.on('disconnect', () => process.exit(1))
// Accounts must be able to reach their homes and the IDE.
process.umask(0o022)
const say = (text: string) => void process.send?.(text)

process.send?.(scenario === 'lecture-hall' ? await fillHalls() : await runSessions())

async function runSessions() {
  say('starting three nodes')
  return new Scenario({ cluster: await startCluster(directory, SERVERS), plan, say }).run()
}

async function fillHalls() {
  say('starting one server')
  // This /etc is private.
  writeFileSync(join('/etc/skel', SCRIPT), 'echo done\n')
  const homes = join(directory, 'home')
  const cluster = await startCluster(directory, SERVERS.slice(0, 1), {
    accounts: { uids: '70000-99999', homes },
    launcher: { pam_sessions: false },
  })
  await new LectureHall(cluster, homes).run(WARM_UP_STUDENTS)
  const halls = []
  for (const size of plan.hallSizes) {
    say(`${size} students`)
    halls.push(await new LectureHall(cluster, homes).run(size))
  }
  return halls
}
