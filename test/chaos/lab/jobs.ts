import { join } from 'node:path'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { placeOfShellJob } from './images.ts'
import { clusterOf, type Lab, writableFolders, type Turn } from './lab.ts'
import { digestOf, newMark } from './marks.ts'
import type { Person } from './person.ts'
import { SCRIPTS } from './scripts.ts'

/** The key of the allowed command's only version. */
export const COMMAND = 'report'

/** Submits a job of a random kind, or with `cron` creates a schedule for it. */
export async function orderJob(turn: Turn, cron?: string): Promise<void> {
  const { lab, person, random, about } = turn
  const file = random.pick([...SCRIPTS, COMMAND])
  const script = file === COMMAND ? file : join(random.pick(placesToRun(turn, file)), file)
  const id = lab.newName('program-')
  const hasDocument = file === 'job.ipynb' || file === 'job.Rmd'
  const parameter = `${id} "ä" $HOME`
  const notify = {
    mail: random.chance(40),
    documentTo: hasDocument ? [`reader-${person.id}-${id}@example.org`] : [],
  }
  const variable = newMark('secret', person.id)
  const request = {
    ...(file === COMMAND ? { command: file } : { script }),
    name: newMark('title', person.id),
    args: [hasDocument ? `sample=${parameter}` : parameter],
    notify,
    environment: { LAB: lab.tools, LAB_PROGRAM: id, LAB_KEY: variable },
    ...(file === 'job.sh' || file === COMMAND ? placeOfShellJob(turn) : clusterOf(turn)),
  }
  about(id)
  const began = lab.recorder.now()
  if (cron === undefined) await person.api('POST', '/jobs', request)
  else await person.api('POST', '/schedules', { name: request.name, cron, missed: 'once', request })
  lab.programs.push({ id, person, script, title: request.name })
  const job = {
    script,
    isScheduled: cron !== undefined,
    parameter: digestOf(parameter),
    variable: digestOf(variable),
    title: request.name,
    mails: Number(notify.mail) + notify.documentTo.length,
  }
  lab.recorder.add('program', { program: id, person: person.id, began, job })
}

/** Two accounts must not render one report, and of the other kinds only notebooks need no write access after an edit. */
function placesToRun({ lab, person }: Turn, file: string): readonly string[] {
  if (file === 'job.Rmd') return [person.home]
  if (file !== 'job.ipynb') return writableFolders(lab, person)
  return [
    person.home,
    ...lab.teams.filter(({ roles }) => roles.has(person)).map(({ path }) => path),
  ]
}

/** Records what Atelier says about the jobs of a person that have ended, and returns the others. */
export async function readJobs(
  { programs, recorder }: Lab,
  person: Person,
): Promise<readonly JobJson[]> {
  const { items } = await person.insist<{ items: JobJson[] }>('GET', '/jobs?limit=200')
  for (const { id, name, state, exitCode, reason } of items.filter(
    ({ endedAt }) => endedAt !== null,
  )) {
    const program = programs.find(({ title }) => title === name)
    if (program === undefined) continue
    program.title = undefined
    const isGood = state === 'Finished' && exitCode === 0
    const output = isGood
      ? ''
      : JSON.stringify((await person.request('GET', `/jobs/${id}/output`)).body).slice(-400)
    recorder.add('job-ended', {
      program: program.id,
      id,
      failure: isGood ? null : `${state} ${exitCode} ${reason} ${output}`,
    })
  }
  return items.filter(({ endedAt }) => endedAt === null)
}
