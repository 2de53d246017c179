import type { PublishedJson } from '../../../../src/api/publications/published.ts'
import { eventsOf } from '../../history.ts'
import type { Action, Lab, Report } from '../lab.ts'
import { withOneOf } from '../people.ts'
import { patiently, type Person } from '../person.ts'

/** How long a node that was paused or cut off may still give its earlier answer, in ms. */
const SETTLE_MS = 45_000

/**
 * Publishes a new version of a person's report for other readers. Then everybody tries to open all reports. It is among the
 * administrator's actions, so that no name, lock or membership changes meanwhile.
 */
export const publishReport: Action = {
  weight: 5,
  async run(turn) {
    const { lab, random } = turn
    await withOneOf(turn, lab.people, async (owner) => {
      const people = lab.people.filter(() => random.chance(30))
      const teams = lab.teams.filter(() => random.chance(30))
      const [text, path] = [lab.newName('version-'), `${owner.home}/report.csv`]
      await owner.shell(`cat >${path}`, text)
      const readers = [
        ...people.map(({ name }) => name),
        ...teams.map(({ name }) => `team:${name}`),
      ]
      lab.reports.delete(owner)
      const { url } = await patiently('the report is published', async () => {
        const published = await owner.insist<Partial<PublishedJson>>('POST', '/publications', {
          path,
          name: 'report',
          readers,
        })
        return published.publication
      })
      lab.reports.set(owner, { url: `${url}report.csv`, text, people, teams })
    })
    for (const [owner, report] of lab.reports)
      for (const person of lab.people) await tryToRead(lab, person, owner, report)
  },
}

async function tryToRead(
  lab: Lab,
  person: Person,
  owner: Person,
  { url, text, people, teams }: Report,
): Promise<void> {
  const isNamed =
    person === owner || people.includes(person) || teams.some(({ roles }) => roles.has(person))
  const expected = isNamed && lab.people.includes(owner) ? text : null
  const hasFailed = eventsOf(lab.recorder.history, 'reading').some(
    (each) => each.read !== each.expected,
  )
  const end = Date.now() + (hasFailed ? 0 : SETTLE_MS)
  const { read } = await patiently('a report is sent or refused', async () => {
    const response = await person.browser
      .fetch(url, { signal: AbortSignal.timeout(10_000) })
      .catch(() => undefined)
    const body = await response?.text().catch(() => undefined)
    if (body === undefined || (response?.status !== 200 && response?.status !== 404))
      return undefined
    const seen = response.ok ? body : null
    return (seen === expected || Date.now() >= end) && { read: seen }
  })
  lab.recorder.add('reading', { person: person.id, owner: owner.id, expected, read })
}
