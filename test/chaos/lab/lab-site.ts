import { cp, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startSlurmAt } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { untilUp } from '../calm.ts'
import type { Recorder } from '../history.ts'
import type { Run } from '../sandbox.ts'
import type { Version } from '../site/server.ts'
import { RUN } from '../site/fixture-scope.ts'
import { ADMINISTRATOR, startSite } from '../site/site.ts'
import { addImage } from './images.ts'
import { Journal } from './journal.ts'
import type { Lab } from './lab.ts'
import { createPerson, setRole, setSecret } from './people.ts'
import { LAB_SERVERS } from './plan.ts'
import { writeScripts } from './scripts.ts'
import { startSmtp } from '../../fixtures/network/smtp-server.ts'

const TEACHERS = 'lab-teachers'

/** Starts two servers, signs in the people, and creates their teams. */
export async function openLab(run: Run, program: string, recorder: Recorder): Promise<Lab> {
  const tools = join(run.root, 'tools')
  await cp(new URL('programs', import.meta.url), tools, { recursive: true })
  await execa('chmod', ['-R', 'a+rX', tools])
  await mkdir(join(run.root, 'home'))
  const journal = new Journal(recorder)
  journal.start(join(tools, 'journal'))
  for (const group of [ADMINISTRATOR, TEACHERS]) await execa('groupadd', ['--force', group])
  let mails: Lab['mails'] = []
  const site = await startSite({
    root: run.root,
    names: LAB_SERVERS,
    program,
    release: undefined,
    recorder,
    async equip({ own }) {
      const smtp = await startSmtp(RUN, {}, own)
      mails = smtp.mails
      return {
        homes: new Map(),
        settings: { ...(await settingsOf(run, tools, own)), mail: smtp.table },
      }
    },
  })
  await untilUp(site)
  const counts = new Map<string, number>()
  const newName = (prefix: string) =>
    prefix + String(counts.set(prefix, (counts.get(prefix) ?? -1) + 1).get(prefix))
  const parts = { run, site, recorder, journal, mails, tools, newName }
  const administrator = await createPerson(parts, [ADMINISTRATOR])
  const lab: Lab = {
    ...parts,
    administrator,
    people: [],
    teams: [],
    folders: new Set(),
    programs: [],
    reports: new Map(),
  }
  for (const groups of [[TEACHERS], [], [], []]) lab.people.push(await createPerson(lab, groups))
  for (const person of lab.people) {
    await writeScripts(lab, person, person.home)
    await setSecret(lab, person)
  }
  await Promise.all(
    lab.people.slice(0, 2).map(async (owner) => {
      const name = newName('team-')
      const { path } = await owner.api<{ path: string }>('POST', '/teams', { name })
      const team = { name, path, owner, roles: new Map([[owner, 'owner' as const]]) }
      lab.teams.push(team)
      for (const [at, person] of lab.people.filter((each) => each !== owner).entries()) {
        await setRole(lab, team, person, at === 0 ? 'reader' : 'editor')
      }
      await writeScripts(lab, owner, path)
    }),
  )
  await addImage(lab)
  return lab
}

async function settingsOf(
  { root, scenario }: Run,
  tools: string,
  address: string,
): Promise<Version['settings']> {
  const slurm = { type: 'slurm', config_file: join(root, 'slurm-plugin.conf') }
  if (scenario === 'lab-slurm') {
    const { conf } = await startSlurmAt(RUN, join(root, 'slurm'), address)
    await writeFile(slurm.config_file, `slurm-conf=${conf}\n`)
  }
  return {
    ides: { directory: join(TEST_CACHE, 'ides') },
    launcher: {
      private_ports: 'all',
      ...(scenario === 'lab-slurm' && { clusters: { Slurm: slurm } }),
    },
    accounts: { uids: '98000-98999', homes: join(root, 'home'), existing: ['*'] },
    teams: { directory: join(root, 'teams') },
    roles: { teachers: { group: TEACHERS, over: '*', may: ['view', 'usage', 'audit'] } },
    limits: { '*': { jobs: 2 } },
    jobs: {
      commands: {
        report: { exe: '/bin/bash', args: [join(tools, 'report.sh'), 'fixed'], arguments: true },
      },
    },
    // No program contacts this address: jobs only report whether they have a token.
    issuer: { url: 'https://lab.invalid/credentials' },
    credentials: { lake: { kind: 'aws', role: 'arn:aws:iam::123456789012:role/lake' } },
  }
}
