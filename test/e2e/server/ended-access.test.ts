import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

type Body = {
  readonly id: string
  readonly token: string
  readonly error?: { readonly code: string }
}

t.test('a request that has missed a revocation stores nothing', async (t) => {
  const folder = await dataDirectory(t)
  const ides = await placePlainIde(folder)
  const atelier = await startTestAtelier(t, [
    `ides.directory="${ides}"`,
    'site.terms="Be kind."',
    'site.terms_version="1"',
  ])
  const user = await signIn(atelier.signInLink)
  const call = (method: string, path: string, body?: object) =>
    user.request<Body>(method, `/api/v1${path}`, body)
  const script = join(folder, 'job.sh')
  writeFileSync(script, 'true', { mode: 0o755 })
  const newSchedule = { cron: '0 3 * * *', enabled: false, request: { script } }
  const newToken = { name: 'x', scopes: ['jobs'], expiresInDays: 1 }
  await call('POST', '/site/terms/accept', { version: '1' })
  const schedule = `/schedules/${(await call('POST', '/schedules', newSchedule)).body.id}`
  const { token } = (await call('POST', '/tokens', newToken)).body
  const { id } = await user.start('jupyterlab')
  const session = `/sessions/${id}`
  await call('DELETE', `${session}?force=true`)
  await user.untilState(id, 'Stopped')

  // The version stays, so the node keeps its copy of the row, and every request passes the access check.
  await withBuiltInDatabase(atelier.directory, (client) =>
    client.query('update atelier.users set revoked_at = now()'),
  )
  for (const [method, path, body] of [
    ['POST', '/jobs', { script }],
    ['POST', '/sessions', { ide: 'jupyterlab' }],
    ['POST', `${session}/restart`],
    ['POST', '/schedules', newSchedule],
    ['PATCH', schedule, { enabled: true }],
    ['POST', `${schedule}/run`],
    ['POST', '/tokens', newToken],
    ['PUT', '/secrets/KEY', { valueBase64: 'eA==' }],
    ['GET', '/webhook-secret'],
    ['POST', '/webhook-secret'],
    ['PATCH', '/mail', { muted: [] }],
    ['POST', '/site/terms/accept', { version: '1' }],
  ] as const) {
    t.equal(
      (await call(method, path, body)).body.error?.code,
      'ACCOUNT_REFUSED',
      `${method} ${path}`,
    )
  }
  const byToken = await fetch(`${atelier.address}/api/v1/webhook-secret`, {
    headers: { authorization: `Bearer ${token}` },
  })
  t.match(await byToken.text(), /ACCOUNT_REFUSED.*during this request/, 'with a token')

  await withBuiltInDatabase(atelier.directory, (client) =>
    client.query(`update atelier.users set version = version + 1
      returning pg_notify('atelier', json_build_object('kind', 'user', 'id', user_name)::text)`),
  )
  await t.resolves(
    until(async () => (await call('POST', '/webhook-secret')).status === 201),
    'a later access check counts',
  )
})
