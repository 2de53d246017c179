import { randomBytes } from 'node:crypto'
import { chownSync, cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { ApiUser } from '../../test/fixtures/api.ts'
import {
  NAVIGATION,
  open,
  publish,
  untilPublication,
  visit,
} from '../../test/fixtures/publications.ts'
import { jobAccount } from '../job-start/job-account.ts'
import { runWrk } from '../load/wrk.ts'
import type { Figure } from '../report/result.ts'
import { median } from '../report/statistics.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import { nginxCommand, nginxConfig } from '../upstream/nginx-config.ts'
import { untilListening } from '../upstream/upstream.ts'
import { freePort } from '../workplace.ts'
import type { BenchCase } from './bench-case.ts'

const TESTS = fileURLToPath(new URL('../../../test/long/', import.meta.url))
const DOCUMENT_BYTES = 1_000_000
const POLL_MS = 20
const MAX_START_MS = 30_000

/** The command with which a user starts each app by hand, on $PORT. */
const BARE_STARTS = {
  streamlit:
    'python3 -m streamlit run app.py --server.address 127.0.0.1 --server.headless true --server.port $PORT --browser.gatherUsageStats false',
  dash: 'python3 app.py',
  shiny: `Rscript -e "shiny::runApp(port = $PORT)"`,
}

/** Measures the rate at which Atelier and nginx send one file. */
export const documentCase: BenchCase = {
  name: 'published-document',
  async run({ workplace, effort, say }) {
    const atelier = await startWholeAtelier(workplace)
    const path = join(atelier.moments, 'report.html')
    writeFileSync(path, randomBytes(DOCUMENT_BYTES / 2).toString('hex'))
    const { url } = await publish(atelier.user, { path })
    const [directory, port] = [workplace.folder('nginx-files'), await freePort()]
    const file = join(directory, 'nginx.conf')
    writeFileSync(
      file,
      nginxConfig(
        directory,
        `sendfile on; server { listen 127.0.0.1:${port}; root ${atelier.moments}; }`,
      ),
    )
    const nginx = workplace.processes.start(nginxCommand(directory, file))
    await untilListening(port, nginx)
    const rate = async (base: string) => {
      const load = {
        headers: { cookie: atelier.user.cookie },
        connections: 10,
        seconds: 1,
        bodyBytes: DOCUMENT_BYTES,
      }
      return (await runWrk({ ...load, url: `${base}report.html` })).requests
    }
    const rounds = []
    for (let round = -effort.warmUpSeconds; round < effort.shortRounds; round++) {
      say(`round ${round}`)
      const rates = {
        ours: await rate(atelier.user.address + url),
        nginx: await rate(`http://127.0.0.1:${port}/`),
      }
      if (round >= 0) rounds.push(rates)
    }
    nginx.stop()
    await atelier.stop()
    const figures = [
      {
        name: 'compared with nginx',
        value: median(rounds.map((each) => each.ours / each.nginx)),
        unit: 'x',
      },
      { name: 'Atelier', value: median(rounds.map((each) => each.ours)), unit: '/s' },
      { name: 'nginx', value: median(rounds.map((each) => each.nginx)), unit: '/s' },
    ]
    return {
      benchmark: 'published-document',
      title: 'published-document: 1 MB',
      unit: 'requests',
      series: [],
      figures,
    }
  },
}

/** Measures the time until an app's first page, from a visit to the sleeping app and from its start by hand. */
export const wakeCase: BenchCase = {
  name: 'published-wake',
  async run({ workplace, effort, say }) {
    await execa(join(TESTS, 'publishing/install.sh'))
    const { stdout: cache } = await execa('sh', [join(TESTS, '../fixtures/cache.sh')])
    const atelier = await startWholeAtelier(workplace)
    const { user } = atelier
    const project = workplace.folder('project')
    const { uid, gid, home } = await jobAccount()
    chownSync(project, uid, gid)
    const venv = join(project, '.venv')
    await execa(
      join(cache, 'published/bin/python3'),
      ['-m', 'venv', '--without-pip', '--system-site-packages', venv],
      { uid, gid },
    )
    const figures: Figure[] = []
    for (const [name, command] of Object.entries(BARE_STARTS)) {
      const path = join(project, name)
      cpSync(join(TESTS, 'browser/apps', name), path, { recursive: true })
      const { id, url, managed: { problem } = {} } = await publish(user, { path })
      if (problem) throw new Error(`${name}: ${problem.message} ${problem.log}`)
      const [ours, bare]: [number[], number[]] = [[], []]
      for (let round = 1; round <= effort.visits; round++) {
        say(`${name}, round ${round}`)
        const { managed } = await untilPublication(user, id, Boolean)
        await user.request('DELETE', `/api/v1/sessions/${managed?.session}`)
        await user.untilState(managed?.session ?? '', 'Stopped')
        const port = await freePort()
        const env = {
          HOME: home,
          PORT: String(port),
          PATH: `${venv}/bin:/usr/local/bin:/usr/bin:/bin`,
        }
        const app = execa('bash', ['-c', `exec ${command}`], {
          cwd: path,
          uid,
          gid,
          env,
          reject: false,
        })
        bare.push(
          await secondsUntil(
            async () =>
              (await open(`http://127.0.0.1:${port}/`).catch(() => undefined))?.resume()
                .statusCode === 200,
          ),
        )
        app.kill('SIGKILL')
        await app
        ours.push(await secondsUntil(() => wake(user, url)))
      }
      figures.push(
        {
          name: `${name} compared with its bare start`,
          value: median(ours) / median(bare),
          unit: 'x',
        },
        { name: `${name} by a visit`, value: median(ours), unit: 's' },
        { name: `${name} by hand`, value: median(bare), unit: 's' },
      )
    }
    await atelier.stop()
    return {
      benchmark: 'published-wake',
      title: 'published-wake: a visit to a sleeping app',
      unit: 'visits',
      series: [],
      figures,
    }
  },
}

/** Sends the requests of a browser and of the page that waits. Returns whether the app's page has come. */
async function wake(user: ApiUser, path: string): Promise<boolean> {
  const { url, cookie } = await visit(user, path)
  await secondsUntil(async () =>
    (await text(await open(new URL('/.atelier/wake', url), { cookie }))).includes('"isOver":true'),
  )
  return (await open(url, { ...NAVIGATION, cookie })).resume().statusCode === 200
}

async function secondsUntil(isDone: () => Promise<boolean>): Promise<number> {
  const began = performance.now()
  while (!(await isDone())) {
    if (performance.now() - began > MAX_START_MS) throw new Error('an app has not started')
    await delay(POLL_MS)
  }
  return (performance.now() - began) / 1000
}
