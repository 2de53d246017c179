import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { SCOPES } from '../../src/auth/api-token.ts'
import { ApiUser } from '../../test/fixtures/api.ts'
import { SERVERS } from '../many-sessions/load-plan.ts'
import { startCluster } from '../many-sessions/private-cluster.ts'
import { ADMINISTRATOR, STUDENTS } from './plan.ts'
import { User } from './user.ts'

export type Site = Awaited<ReturnType<typeof startSite>>

/** Starts one server with a root Launcher and PAM sessions. It must run in a private machine, whose /etc it changes. */
export async function startSite(directory: string) {
  writeFileSync(
    '/etc/group',
    readFileSync('/etc/group', 'utf8').replace('root:x:0:', `$&${ADMINISTRATOR}`),
  )
  writeFileSync(
    '/etc/pam.d/atelier',
    'account required pam_permit.so\nsession required pam_limits.so\n',
  )
  const { servers, proxySecret, databaseUrl } = await startCluster(directory, SERVERS.slice(0, 1), {
    launcher: { private_ports: 'apps' },
  })
  const address = `http://127.0.0.1:${servers[0]?.port}`
  const database = new pg.Client({ connectionString: databaseUrl })
  await database.connect()
  const unused = [...STUDENTS]
  const users: User[] = []

  async function signIn(name: string): Promise<User> {
    const headers = { 'x-atelier-user': name, 'x-atelier-proxy-secret': proxySecret }
    const response = await fetch(`${address}/api/v1/sign-in/proxied`, { method: 'POST', headers })
    const api = new ApiUser({
      address,
      cookie: response.headers.getSetCookie()[0]?.split(';')[0] ?? '',
    })
    const scopes = SCOPES.filter((scope) => scope !== 'admin' || name === ADMINISTRATOR)
    const { body } = await api.request<{ token: string }>('POST', '/api/v1/tokens', {
      name: 'bench',
      scopes,
      expiresInDays: 1,
    })
    const home = join(directory, 'home', name)
    const user = new User({ name, uid: statSync(home).uid, home, api, token: body.token })
    users.push(user)
    return user
  }

  return {
    database,
    administrator: await signIn(ADMINISTRATOR),
    /** Signs in a user with an empty home. */
    newUser: () => signIn(unused.shift() ?? ''),
    leavePages: () => Promise.all(users.map((user) => user.leave())),
    closeBrowsers: () => Promise.all(users.map((user) => user.closeBrowser())),
  }
}
