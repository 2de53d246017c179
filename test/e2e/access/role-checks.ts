import { readFileSync } from 'node:fs'
import { execa } from 'execa'
import type { Test } from 'tap'
import { until } from '../../fixtures/until.ts'
import { sendRequest, SECRET } from './clients.ts'
import { ARGUMENT, HOLDERS, type Person, type Scene } from './scene.ts'
import { isSuccess, type Row } from './table.ts'

type Holder = (typeof HOLDERS)[number]
type Cells = Readonly<Record<Holder, string>>

/** Replaces the `{values}` of a text. */
type Fill = (text: string, known: Map<string, string>, person?: Person) => Promise<string>

const keyOf = ({ method, target }: Row) => `${method} ${target}`

/** Reads the cells of roles-table.txt, by method and path. */
function readRolesTable(): ReadonlyMap<string, Cells> {
  const text = readFileSync(new URL('roles-table.txt', import.meta.url), 'utf8')
  const lines = text.split('\n').filter((line) => !/^(?:$|#|helpdesk )/.test(line))
  return new Map(
    lines.map((line) => {
      const words = line.split(/ +/)
      const cells = Object.fromEntries(HOLDERS.map((holder, at) => [holder, words[at]]))
      return [words.slice(HOLDERS.length).join(' '), cells as Cells]
    }),
  )
}

/** Checks that the holders of roles get what roles-table.txt says, and nothing beyond their users. */
export async function checkRoles(t: Test, scene: Scene, rows: readonly Row[], fill: Fill) {
  const { address, holders, owner, admin, locked } = scene
  const table = readRolesTable()
  const listed = rows.filter((row) => table.has(keyOf(row)))
  t.strictSame(listed.map(keyOf).toSorted(), [...table.keys()].toSorted(), 'no row is left over')

  /** Sends a request as each holder. `hidden` are users whom no answer may name. */
  const check = async (row: Row, cellOf: (holder: Holder) => string, hidden: Person[] = []) => {
    const known = new Map<string, string>()
    const wrong: string[] = []
    // Refusals come first, as in the access table.
    const rank = (holder: Holder) => Number(isSuccess(cellOf(holder)))
    for (const holder of HOLDERS.toSorted((a, b) => rank(a) - rank(b))) {
      const person = holders[holder]
      const url = new URL(await fill(row.target, known, person), address)
      const body = row.body && (await fill(row.body, known, person))
      const headers = { cookie: person.cookies.join('; ') }
      const onStream = row.target === '/api/v1/events' ? scene.causeEvents : async () => 'data:'
      const { cell, text } = await sendRequest({ method: row.method, url, headers, body, onStream })
      if (cell !== cellOf(holder)) wrong.push(`${holder} gets ${cell}: ${text.slice(0, 200)}`)
      if (!isSuccess(cell)) continue
      known.clear()
      // An entry about a user names its actor, and with whom the user has shared an app.
      const shown = text.replaceAll(/"(?:actor|by)":"[^"]*"|"with":\[.*?\]/g, '')
      // All users see the author of a notice.
      const administrators = table.has(keyOf(row)) ? [admin, locked] : []
      const names = [...administrators, ...hidden, ...(holder === 'outsider' ? [owner] : [])]
      for (const secret of [ARGUMENT, ...names.map(({ account }) => account.name)]) {
        if (shown.includes(secret)) wrong.push(`${holder} sees ${secret}`)
      }
    }
    t.strictSame(wrong, [], keyOf(row))
  }

  // The apps that the owner shares with "other" are closed for administrators, as they are for roles.
  const usual = ({ cells, isOfRouter }: Row) => (isOfRouter ? cells.other : cells.admin)
  for (const row of rows) {
    const cells = table.get(keyOf(row))
    const isOwnWork = row.method !== 'GET' && isSuccess(usual(row))
    if (cells !== undefined || !isOwnWork) await check(row, (each) => cells?.[each] ?? usual(row))
  }

  const { helpdesk, teacher, outsider } = holders
  const status = async (person: Person, line: string, body?: object) => {
    const [method = '', path = ''] = (await fill(line, new Map())).split(' ')
    return (await person.api.request(method, `/api/v1${path}`, body)).status
  }
  const usersInUsage = async (person: Person) =>
    (await person.api.request<{ total: { users: number } }>('GET', '/api/v1/usage')).body.total
      .users
  t.equal(await usersInUsage(teacher), 1, 'sums count the users of the role')
  t.equal(await usersInUsage(outsider), 0, 'and no others')
  t.equal(await status(helpdesk, `PUT /users/${admin.account.name}/lock`, {}), 403)
  t.equal(await status(helpdesk, `DELETE /users/${locked.account.name}/lock`), 403)
  t.equal(await status(helpdesk, 'DELETE /sessions/{failedSession}'), 403, 'a role removes nothing')
  t.equal(await status(helpdesk, 'GET /users/{owner}/sessions/{session}/log'), 404, 'it runs')
  const { body: list } = await helpdesk.api.request<{ items: { logTail: string | null }[] }>(
    'GET',
    '/api/v1/sessions?user=*&state=Failed',
  )
  t.strictSame(
    list.items.map(({ logTail }) => logTail),
    [null],
    'a list has no log',
  )
  for (const [without, cell] of [
    ['-', '200+'],
    ['admin', 'scope'],
  ] as const) {
    const headers = { authorization: `Bearer ${await teacher.tokenWithout(without)}` }
    const url = new URL('/api/v1/sessions?user=*', address)
    t.equal(
      (await sendRequest({ method: 'GET', url, headers })).cell,
      cell,
      `a token without ${without}`,
    )
  }
  const { body: reads } = await until(async () => {
    const path = '/api/v1/audit?action=session.log-read'
    const answer = await admin.api.request<{ items: object[] }>('GET', path)
    return answer.body.items.length > 0 && answer
  })
  t.match(reads.items[0], { actor: helpdesk.account.name, user: owner.account.name })
  t.notMatch(JSON.stringify(reads), `${SECRET} is broken`, 'the entry does not have the log')

  const setAdministrator = async (option: '--add' | '--delete') => {
    await execa('gpasswd', [option, owner.account.name, scene.admins])
    // A sign-in makes the node look up the groups.
    await scene.signInAs(owner.account)
  }
  await setAdministrator('--add')
  for (const row of listed.filter(({ target }) => !target.includes('{newUser}'))) {
    const cells = table.get(keyOf(row)) as Cells
    await check(row, (each) => (cells[each] === usual(row) ? usual(row) : cells.outsider), [owner])
  }
  await setAdministrator('--delete')
}
