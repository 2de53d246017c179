import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { ApiUser, SessionResponse } from '../../test/fixtures/api.ts'
import { median, percentile } from '../report/statistics.ts'
import { timeBareIde } from '../session-start/bare-ide.ts'
import { addImage } from '../session-start/image.ts'
import { SessionEvents } from '../session-start/session-events.ts'
import {
  type Moments,
  overhead,
  type Start,
  standInMoments,
} from '../session-start/stand-in-moments.ts'
import { startWholeAtelier } from '../session-start/started-atelier.ts'
import type { Workplace } from '../workplace.ts'
import type { BenchCase } from './bench-case.ts'
import { earlierCheckout } from '../contenders/earlier.ts'

/** Measures the time from the click until the session is ready, in turns with the same IDE in a bare login shell. */
export const sessionStartCase: BenchCase = {
  name: 'session-start',
  async run({ workplace, effort, say }) {
    say('starting a whole Atelier')
    const atelier = await startWholeAtelier(workplace)
    const events = await SessionEvents.open(atelier.user)
    const earlier = await earlierAtelier(workplace)
    const isRoot = process.getuid?.() === 0
    if (!isRoot) say('only root can measure what an image adds')
    const inImage = isRoot && (await addImage(atelier.user, workplace.folder('image')))
    const addedByImage: number[] = []
    // Warm up caches and the compiler.
    await startOne(atelier.user, events, atelier.moments)
    await earlier.startOne()
    if (inImage) await startOne(atelier.user, events, atelier.moments, inImage)
    const earlierTotals: number[] = []
    const starts: (Start & { readonly bare: number })[] = []
    for (let index = 1; index <= effort.starts; index++) {
      say(`start ${index} of ${effort.starts}`)
      const start = await startOne(atelier.user, events, atelier.moments)
      starts.push({ ...start, bare: await timeBareIde(atelier.moments) })
      earlierTotals.push(overhead(await earlier.startOne()).total)
      if (!inImage) continue
      const other = await startOne(atelier.user, events, atelier.moments, inImage)
      addedByImage.push(overhead(other).total - overhead(start).total)
    }
    events.close()
    await atelier.stop()
    await earlier.stop()
    const parts = starts.map(overhead)
    const figure = (name: string, values: readonly number[], percent: number) => ({
      name: `${name}, p${percent}`,
      value: percentile(values, percent),
      unit: 'ms',
    })
    const totals = parts.map(({ total }) => total)
    return {
      benchmark: 'session-start',
      title: `session-start: ${starts.length} starts of an IDE that is ready at once`,
      unit: 'starts',
      series: [],
      timesOverEarlier: totals.map((total, round) => total / (earlierTotals[round] ?? NaN)),
      figures: [
        {
          name: 'a session compared with the bare IDE',
          value: median(starts.map(({ clicked, active, bare }) => (active - clicked) / bare)),
          unit: 'x',
        },
        figure(
          'the bare IDE in a login shell',
          starts.map(({ bare }) => bare),
          50,
        ),
        figure('overhead', totals, 50),
        figure('overhead', totals, 99),
        figure(
          '  click until the IDE runs',
          parts.map(({ before }) => before),
          50,
        ),
        figure(
          '  IDE can answer until the browser knows',
          parts.map(({ after }) => after),
          50,
        ),
        ...(inImage ? [figure('what an image adds', addedByImage, 50)] : []),
        figure('overhead of the earlier commit', earlierTotals, 50),
        figure(
          "the IDE's own time",
          starts.map((start) => start.answering - start.executed),
          50,
        ),
      ],
    }
  },
}

/** Starts a session, waits until it is ready, and stops it. `wanted` says more about the session. */
export async function startOne(
  user: ApiUser,
  events: SessionEvents,
  directory: string,
  wanted: object = {},
): Promise<Start> {
  const clicked = performance.timeOrigin + performance.now()
  const { status, body } = await user.request<SessionResponse>('POST', '/api/v1/sessions', {
    ide: 'jupyterlab',
    ...wanted,
  })
  if (status !== 201) throw new Error(`the start was refused: ${JSON.stringify(body)}`)
  const active = await events.reached(body.id, 'Active')
  const moments = JSON.parse(readFileSync(standInMoments(directory, body.id), 'utf8')) as Moments
  await user.request('DELETE', `/api/v1/sessions/${body.id}?force=true`)
  await events.reached(body.id, 'Stopped')
  // Wait like a user, who does not start the next session immediately.
  await delay(100)
  return { clicked, active, ...moments }
}

/** Starts the Atelier of the earlier commit. */
export async function earlierAtelier(workplace: Workplace, settings: readonly string[] = []) {
  const main = join(earlierCheckout(), 'dist/src/main.js')
  const atelier = await startWholeAtelier(workplace, undefined, settings, main)
  const events = await SessionEvents.open(atelier.user)
  return {
    startOne: (wanted?: object) => startOne(atelier.user, events, atelier.moments, wanted),
    async stop() {
      events.close()
      await atelier.stop()
    },
  }
}
