import { execa } from 'execa'
import { commandOn } from '../../fixtures/network/network.ts'
import { untilOrLate } from '../calm.ts'
import { findLeftovers } from '../leftovers.ts'
import { removeImage } from './images.ts'
import { findInFolders } from './inspect-files.ts'
import { readJobs } from './jobs.ts'
import { hasEnded, type Lab } from './lab.ts'
import { endFileServers, processesOf } from './people.ts'
import { removeSessions } from './sessions.ts'
import { sql } from '../../fixtures/postgres/replicated-database.ts'
import { missingMails } from './rules/missing-mails.ts'
import { readMails } from './search-marks.ts'

/** Temporary copies and uploads, the hidden copies of edited scripts, and sockets. */
const TEMPORARY = [
  '-name',
  '.atelier-copy-*',
  '-o',
  '-name',
  '.atelier-upload-*',
  '-o',
  '-name',
  '.job.*',
  // A user who stops being an editor of a team during a job cannot remove the copy there.
  '!',
  '-path',
  '*/teams/*',
  '-o',
  '-type',
  's',
]

/** Waits for all programs, removes the sessions and the image, and records what is left over. */
export async function closeLab(lab: Lab): Promise<void> {
  const { recorder, people } = lab
  const countOpen = async () => {
    const jobs = await Promise.all(people.map((person) => readJobs(lab, person)))
    const writers = people
      .flatMap(processesOf)
      .filter(({ command }) => command[1]?.endsWith('/write-records.sh'))
    const awaited = lab.programs.filter(
      (each) => each.title !== undefined && !each.isExcused && !hasEnded(lab, each),
    )
    return jobs.flat().length + writers.length + awaited.length
  }
  // The queues may be long, so only a standstill ends the wait.
  for (let before = -1, open = await countOpen(); open > 0 && open !== before;) {
    before = open
    await untilOrLate(recorder, async () => (open = await countOpen()) < before)
  }
  await Promise.all(people.map((person) => removeSessions(person, () => true)))
  await removeImage(lab)
  await untilOrLate(recorder, async () => {
    // Time passes faster for the mails, whose next attempt may be minutes away.
    await sql(
      lab.site.database.primary,
      `update atelier.mail_deliveries set held_until = held_until - interval '5 s', next_at = next_at - interval '5 s'`,
    )
    readMails(lab)
    return missingMails(recorder.history).length === 0
  })
  let items: readonly string[] = []
  await untilOrLate(recorder, async () => (items = await leftoversOf(lab)).length === 0)
  lab.journal.read()
  recorder.add('leftovers', { items })
}

async function leftoversOf(lab: Lab): Promise<readonly string[]> {
  const { site, administrator, tools } = lab
  const people = [
    ...new Set([administrator, ...lab.people, ...lab.programs.map(({ person }) => person)]),
  ]
  for (const person of people) endFileServers(person)
  const rules = site.servers.map(async ({ name, host }) => {
    const { stdout } = await execa('env', commandOn(host, ['nft', 'list', 'ruleset']))
    return stdout.includes('skuid') ? [`${name}: rules for private ports`] : []
  })
  const owners = people.flatMap(({ uid }) => ['-o', '-uid', String(uid)]).slice(1)
  const { stdout: outside } = await execa({
    lines: true,
    reject: false,
  })`find /tmp /var/tmp /dev/shm -maxdepth 1 -newer ${tools} ( ${owners} )`
  return [
    ...(await findLeftovers(site)),
    ...(await Promise.all(rules)).flat(),
    // These may be on Slurm's nodes.
    ...people
      .flatMap(processesOf)
      .map(({ command }) => `process ${command.join(' ').slice(0, 200)}`),
    ...[...outside, ...(await findInFolders(lab, TEMPORARY))].map((path) => `file ${path}`),
  ]
}
