import { userInfo } from 'node:os'
import { join } from 'node:path'
import { startAtelierHost } from '../first-result/atelier-host.ts'
import { startBareHost } from '../first-result/bare-host.ts'
import { type Choices, readChoices } from '../first-result/choices.ts'
import type { Host, Ide } from '../first-result/host.ts'
import { startHubHost } from '../first-result/hub-host.ts'
import { installHub, installIdes } from '../first-result/install.ts'
import { LINE } from '../first-result/slow-line.ts'
import { type Visit, visit } from '../first-result/visit.ts'
import {
  type Kind,
  KINDS,
  visitFigures,
  visitGrids,
  type VisitSeries,
} from '../first-result/visit-report.ts'
import type { BenchCase, BenchContext } from './bench-case.ts'

/** Measures the time from the click that starts a session to the output of 1+1, in a real browser on a slow line. */
export function firstResultCase(environment: NodeJS.ProcessEnv): BenchCase {
  return {
    name: 'first-result',
    async run(context) {
      const result = { benchmark: 'first-result', unit: 'visits', series: [] }
      if (userInfo().uid !== 0) {
        const title = 'first-result: not measured, because only root can create its accounts'
        return { ...result, title, figures: [] }
      }
      const series = await measureAll(context, readChoices(environment))
      const line = `${LINE.megabitsPerSecond} Mbit/s and ${LINE.roundTripMs} ms`
      return {
        ...result,
        title: `first-result: from the click to the output of 1+1, in Chromium at ${line}`,
        figures: visitFigures(series),
        grids: visitGrids(series),
      }
    },
  }
}

async function measureAll(context: BenchContext, choices: Choices): Promise<VisitSeries[]> {
  const { workplace, say } = context
  say('installing the IDEs and JupyterHub, which takes some minutes the first time')
  const ides = await installIdes(choices.ides)
  const startPeer = async (ide: Ide) =>
    ide === 'jupyterlab'
      ? startHubHost(workplace, await installHub(ides))
      : startBareHost(workplace, ides, ide)
  const atelier = await startAtelierHost(workplace, ides)
  const series: VisitSeries[] = []
  for (const ide of choices.ides) {
    const floor = ide === 'jupyterlab' ? [atelier.floor] : []
    const peers = choices.hasPeers ? [await startPeer(ide), ...floor] : []
    series.push(...(await inTurns(context, choices, ide, [atelier, ...peers])))
    for (const peer of peers) await peer.stop()
  }
  await atelier.stop()
  return series
}

async function inTurns(
  { workplace, effort, say }: BenchContext,
  { rounds: chosen, timelines }: Choices,
  ide: Ide,
  hosts: readonly Host[],
): Promise<readonly VisitSeries[]> {
  // A round takes more than a minute, and only the times of JupyterLab have targets.
  const rounds = chosen ?? (ide === 'jupyterlab' ? effort.visits : 1)
  const visitOnce = (host: Host, kind: Kind, round: number): Promise<Visit> => {
    say(`${ide}, round ${round} of ${rounds}: ${host.name}, ${kind}`)
    // The returning user keeps the profile of the first round, because Chromium reuses compiled scripts from the third visit on.
    const since = kind === 'first visit' ? round : 1
    const profile = join(workplace.directory, 'profiles', `${ide}-${host.name}-${since}`)
    if (kind === 'first visit') host.visitor.emptyHome()
    else host.visitor.closeDocuments()
    const name = `${ide}-${host.name}-${kind.replace(' ', '-')}-${round}`
    return visit({ host, ide, profile, record: timelines && join(timelines, name) })
  }
  const series = KINDS.flatMap((kind) =>
    hosts.map((host) => ({ kind, host, visits: [] as Visit[] })),
  )
  for (let round = 1; round <= rounds; round++) {
    for (const { host, kind, visits } of series) visits.push(await visitOnce(host, kind, round))
  }
  return series.map(({ kind, host, visits }) => ({ ide, kind, host: host.name, visits }))
}
