import t from 'tap'
import { type ApiDocument, operationsOf } from '../../fixtures/clients/api-document.ts'
import { until } from '../../fixtures/until.ts'
import { checkAudit, type Success } from './audit-checks.ts'
import { sendRequest, SECRET } from './clients.ts'
import { checkCommands } from './record-checks.ts'
import { checkRoles } from './role-checks.ts'
import { controlPlane, gatewayPatterns, routeOf } from './routes.ts'
import { type Person, startScene } from './scene.ts'
import { isSuccess, readTable, type Row } from './table.ts'

/** One request of a row. */
interface Attempt {
  readonly name: string
  readonly person?: Person
  readonly headers: Readonly<Record<string, string>>
  /** The cells that are right. */
  readonly expected: readonly string[]
}

const rows = readTable()

t.test('clients get what the access table says', async (t) => {
  const scene = await startScene(t)
  const { address, values, causeEvents, owner, other, admin, locked } = scene
  const successes: Success[] = []
  const paths: string[] = []

  /** Returns the attempts of a row. Refusals come first, so that a success afterwards shows that there was something to refuse. */
  const attemptsOf = async ({ cells, scope }: Row): Promise<Attempt[]> => {
    const byCookie = (name: string, person: Person, cell: string): Attempt => {
      return { name, person, headers: { cookie: person.cookies.join('; ') }, expected: [cell] }
    }
    const byToken = async (
      name: string,
      person: Person,
      without: string,
      ...expected: string[]
    ) => {
      const authorization = `Bearer ${await person.tokenWithout(without)}`
      return { name, person, headers: { authorization }, expected }
    }
    const attempts = [
      { name: 'stranger', headers: {}, expected: [cells.stranger] },
      byCookie('locked', locked, cells.locked),
      await byToken('locked, by token', locked, '-', cells.locked),
      await byToken('token', cells.owner === 'admin' ? admin : owner, scope, cells.token),
      byCookie('other', other, cells.other),
      byCookie('admin', admin, cells.admin),
      byCookie('owner', owner, cells.owner),
    ]
    // A token has no more rights than its user, and an administrator's power needs the scope admin.
    if (scope !== '-' && !isSuccess(cells.other)) {
      attempts.unshift(
        await byToken('other, by token', other, '-', cells.other),
        await byToken('admin, by a token without "admin"', admin, 'admin', cells.other, 'scope'),
      )
    }
    return attempts
  }

  /** Replaces the `{values}` of a text. `known` keeps those that the next attempt uses again. */
  const fill = async (text: string, known: Map<string, string>, person?: Person) => {
    for (const [, name = ''] of text.matchAll(/\{(\w+)\}/g)) {
      const value = values[name]
      if (value === undefined) throw new Error(`scene.ts has no value ${name}`)
      if (known.has(name) && !name.startsWith('own')) continue
      known.set(name, typeof value === 'string' ? value : await value(person))
    }
    return text.replaceAll(/\{(\w+)\}/g, (_all, name: string) => known.get(name) ?? '')
  }

  await t.test('roles get what their table says', (t) => checkRoles(t, scene, rows, fill))
  await t.test('commands serve roles, and name root as the actor', (t) =>
    checkCommands(t, scene, (name) => fill(`{${name}}`, new Map())),
  )

  for (const row of rows) {
    const known = new Map<string, string>()
    const wrong: string[] = []
    for (const { name, person, headers, expected } of await attemptsOf(row)) {
      const url = new URL(await fill(row.target, known, person), address)
      const body = row.body && (await fill(row.body, known, person))
      const last = expected.some((cell) => cell.endsWith('+')) ? SECRET : 'data:'
      const onStream = row.target === '/api/v1/events' ? causeEvents : async () => last
      const from = new Date()
      const { cell, text } = await sendRequest({ method: row.method, url, headers, body, onStream })
      if (!expected.includes(cell))
        wrong.push(`${name} gets ${cell}, not ${expected.join(' or ')}: ${text.slice(0, 200)}`)
      if (isSuccess(cell)) known.clear()
      if (isSuccess(cell) && ['owner', 'other', 'admin'].includes(name))
        successes.push({ row, actor: person?.account.name, from, to: new Date() })
      paths.push(url.pathname)
    }
    t.strictSame(wrong, [], `${row.method} ${row.target}`)
  }

  await t.test('each change writes the entry that the audit table names', async (t) => {
    // A node stores its entries in order, and the sign-outs are the last ones.
    const last = `select from atelier.audit_log where action = 'sign-out.browser' and actor = $1`
    await until(async () => (await scene.database.query(last, [owner.account.name])).length)
    await checkAudit(t, scene.database, rows, successes)
  })

  await t.test('each route of a router has a row, and each of these rows a route', async (t) => {
    const document = (await (await fetch(`${address}/api/v1/openapi.json`)).json()) as ApiDocument
    const documented = operationsOf(document).map(({ method, path }) =>
      routeOf(method, `/api/v1${path}`),
    )
    const { routes, others } = controlPlane()
    const served = [...new Set([...documented, ...routes])]
    const listed = rows
      .filter((row) => row.isOfRouter)
      .map((row) => routeOf(row.method, row.target))
    t.strictSame(
      served.filter((route) => !listed.includes(route)),
      [],
      'routes without a row',
    )
    t.strictSame(
      listed.filter((route) => !served.includes(route)),
      [],
      'rows without a route',
    )
    t.equal(
      others,
      10,
      'if new middleware serves a path, add its row before you change this number',
    )
  })

  await t.test('each path that the gateway recognizes has a row', async (t) => {
    // Some patterns apply to the path below a session.
    const all = [...paths, ...paths.map((path) => path.replace(/^\/s\/\w+/, ''))]
    const patterns = gatewayPatterns()
    t.ok(patterns.length > 15, 'the patterns were found')
    t.strictSame(
      patterns.filter((pattern) => !all.some((path) => pattern.test(path))),
      [],
    )
  })
})
