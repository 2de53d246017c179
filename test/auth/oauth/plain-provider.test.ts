import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t, { type Test } from 'tap'
import { PlainProvider } from '../../../src/auth/oauth/plain-provider.ts'
import { loadConfig } from '../../../src/config/load.ts'

const configOf = (auth: Record<string, unknown>) =>
  loadConfig({
    dataDirectory: '/nowhere',
    settings: Object.entries({ method: 'openid', openid_client_id: 'atelier', ...auth }).map(
      ([key, value]) => `auth.${key}=${JSON.stringify(value)}`,
    ),
  })

/** A stand-in for GitHub Enterprise Server, with the answers that its REST API documents. */
async function startGitHub(t: Test) {
  const lab = { login: 'Lab' }
  const state = {
    status: 200,
    orgs: [[{ login: 'sudo', name: 'lab' }], [lab]],
    teams: [
      [
        { slug: 'data-team', name: 'Data team', organization: lab },
        { slug: 'admins', name: 'admins', organization: { login: 'sudo' } },
      ],
    ],
  }
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://github')
    const page = Number(searchParams.get('page')) - 1
    const body = {
      '/login/oauth/access_token': { access_token: 'gho_1' },
      '/api/v3/user': { id: 7, login: 'Ann', name: 'root', groups: ['sudo'] },
      '/api/v3/user/orgs': state.orgs[page] ?? [],
      '/api/v3/user/teams': state.teams[page] ?? [],
    }[pathname]
    const isAllowed = request.method === 'POST' || request.headers.authorization === 'Bearer gho_1'
    response.writeHead(isAllowed ? state.status : 401).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const signIn = async (auth: Record<string, unknown>) => {
    const provider = new PlainProvider({
      live: { config: configOf({ openid_issuer: url, ...auth }) },
    })
    const { attempt, url: page } = await provider.begin('https://atelier/sign-in', {
      mayChange: false,
    })
    const answer = await provider.finish(attempt, new URLSearchParams({ code: 'x' }))
    return { ...answer, page, renew: () => provider.renew(answer.refresh?.token ?? '', '7') }
  }
  return { url, state, signIn }
}

const GITHUB = { oauth_service: 'github', oauth_organisations: ['LAB'] }

t.test('only listed organisations and their teams become groups', async (t) => {
  const { url, signIn } = await startGitHub(t)
  const { claims, person } = await signIn(GITHUB)
  t.strictSame(claims, { sub: '7', preferred_username: 'ann', groups: ['lab', 'lab:data-team'] })
  t.strictSame(person, { issuer: url, subject: '7' })
  await t.rejects(signIn({ ...GITHUB, oauth_organisations: ['other'] }), {
    code: 'ACCOUNT_REFUSED',
  })
})

t.test('a renewal tells a user who has left from a failure of the service', async (t) => {
  const { state, signIn } = await startGitHub(t)
  const { renew, claims } = await signIn(GITHUB)
  t.has(await renew(), { claims })
  for (const status of [403, 502]) {
    state.status = status
    t.match(await renew(), { userInfoFailure: { code: 'SIGN_IN_UNAVAILABLE' } }, String(status))
  }
  state.status = 401
  t.match(await renew(), { refusal: /User disabled/ })
  Object.assign(state, { status: 200, orgs: [] })
  t.match(await renew(), { userInfoFailure: { code: 'ACCOUNT_REFUSED' } })
})

t.test('the answer of another service counts as claims', async (t) => {
  const { url, signIn } = await startGitHub(t)
  const { claims, page } = await signIn({
    oauth_service: 'other',
    oauth_authorize_url: `${url}/authorize`,
    oauth_token_url: `${url}/login/oauth/access_token`,
    oauth_user_url: `${url}/api/v3/user`,
  })
  t.match(page, `${url}/authorize?`)
  t.strictSame(claims, { id: 7, sub: '7', login: 'Ann', name: 'root', groups: ['sudo'] })
})

t.test(
  'the configuration refuses a service that is open for all, or has no endpoints',
  async (t) => {
    const openid_issuer = 'https://github.com'
    t.throws(
      () => configOf({ openid_issuer, oauth_service: 'github' }),
      /every user of the service/,
    )
    t.throws(() => configOf({ openid_issuer, oauth_service: 'other' }), /oauth_user_url/)
  },
)
