import type { SessionJson } from '../../../../src/api/sessions/session-json.ts'
import type { BinEntry } from '../../../../src/files/protocol.ts'
import { STATES } from '../../../../src/ides/rstudio/front/protocol.ts'
import { type Action, excuse, type Turn } from '../lab.ts'
import { patiently } from '../person.ts'
import { sessionOf } from '../sessions.ts'

/** Stops RStudio twice, as from a page that has missed the end. Then sends the stop late, or removes and restores the session. */
export const stopAgain: Action = {
  weight: 3,
  async run(turn) {
    const { lab, person, random } = turn
    const { id } = await sessionOf(turn, 'rstudio')
    const path = `/sessions/${id}`
    const read = () => person.insist<SessionJson>('GET', path)
    const stop = `${path}/stop?run=${(await read()).run}`
    const file = lab.newName('unsaved')
    await person.shell(`touch ~/${STATES}/${id}/${file}`)
    excuse(lab, 'stopped', ({ session }) => session === id)
    const open = person.sessions.get('rstudio')
    person.sessions.delete('rstudio')
    await person.api('POST', stop, {})
    await patiently('the session has ended', async () =>
      ['Stopped', 'Failed'].includes((await read()).state),
    )
    await person.api('POST', stop, {}).finally(() => findState(turn, id, file, false))
    if (random.chance(50)) return removeAndRestore(turn, id, file)
    await person.api('POST', `${path}/restart`)
    if (open) person.sessions.set('rstudio', open)
    await person.sendLate('POST', stop, {})
    await findState(turn, id, file, false)
  },
}

async function removeAndRestore(turn: Turn, id: string, file: string): Promise<void> {
  const { person } = turn
  await person.api('POST', `/sessions/${id}/remove`).finally(() => findState(turn, id, file, true))
  const entry = await patiently('the session is in the bin', async () => {
    const { items } = await person.insist<{ items: BinEntry[] }>('GET', `/files/bin?filter=${id}`)
    return items[0]
  })
  const { items } = await person.api<{ items: { problem: string | null }[] }>(
    'POST',
    '/files/restore',
    { paths: [entry.path] },
  )
  if (items[0]?.problem) throw new Error(items[0].problem)
  await findState(turn, id, file, false)
}

/** Records where the file in a session's state is. The home comes first, because a removal may still be moving it to the bin. */
async function findState(
  { lab, person }: Turn,
  session: string,
  file: string,
  isRemoved: boolean,
): Promise<void> {
  const has = async (folder: string) =>
    (await person.shell(`ls ~/${folder}/*/${file} 2>/dev/null || :`)) !== ''
  const where = (await has(STATES))
    ? 'home'
    : (await has('.local/share/Trash/files'))
      ? 'bin'
      : 'nowhere'
  lab.recorder.add('saved-state', { session, isRemoved, where })
}
