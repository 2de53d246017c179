import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import type { Test } from 'tap'
import { Agent } from 'undici'
import { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import type { DebianHost } from '../../fixtures/hosts/debian-host.ts'
import { SITE } from '../../fixtures/hosts/installation.ts'
import { PlainBrowser } from '../../fixtures/identity/identity-provider.ts'
import { createRealm, postToKeycloak, type Realm } from '../../fixtures/identity/keycloak-realm.ts'
import { begin, finish } from '../../fixtures/identity/openid-steps.ts'
import type { SiteConnection } from '../../fixtures/site.ts'

const ADDRESS = `https://${SITE}`
const RELAY = `net.createServer((a) => stream.pipeline(a, net.connect(process.argv[1]), a, () => {})).listen(process.argv[2], '127.0.0.1', console.log)`

/** Creates a realm of Keycloak, which each server reaches on its own loopback interface. */
export async function openUniversity(t: Test, servers: readonly DebianHost[]): Promise<Realm> {
  // The default hash would take most of the processor while a class signs in.
  const realm = await createRealm({
    passwordPolicy: 'hashAlgorithm(pbkdf2-sha256) and hashIterations(1)',
  })
  await realm.addOpenIdClient(ADDRESS)
  // By default, Keycloak refuses an apostrophe in a name.
  const profile = await realm.admin<{ attributes: object[] }>('GET', '/users/profile')
  const attributes = profile.attributes.map((each) => ({ ...each, validations: {} }))
  await realm.admin('PUT', '/users/profile', { ...profile, attributes })
  const { port } = new URL(realm.issuer)
  const socket = join(await dataDirectory(t), 'keycloak')
  createServer((client) => {
    const keycloak = connect(Number(port), '127.0.0.1').on('error', () => client.destroy())
    client
      .on('error', () => keycloak.destroy())
      .pipe(keycloak)
      .pipe(client)
  })
    .listen(socket)
    .unref()
  for (const { root } of servers) {
    const relay = spawn('nsenter', [
      `--net=${dirname(root)}/ns/net`,
      process.execPath,
      '-e',
      RELAY,
      socket,
      port,
    ])
    t.teardown(() => relay.kill())
    await once(relay.stdout, 'data')
  }
  return realm
}

/** Signs in through nginx and Keycloak. Throws with the status and the message of a failure. */
export async function signIn(name: string, connection: SiteConnection): Promise<ApiUser> {
  const through: object = { dispatcher: new Agent({ connect: connection }) }
  const browser = new (class extends PlainBrowser {
    override fetch(url: string, init?: RequestInit) {
      return super.fetch(url, { ...init, ...through })
    }
  })()
  const answer = await postToKeycloak(new PlainBrowser(), await begin(browser, ADDRESS), name)
  const { status, message } = await finish(browser, ADDRESS, answer)
  if (status >= 300) throw new Error(`${status} ${message}`)
  return new ApiUser({ address: ADDRESS, cookie: browser.cookie, connect: connection })
}
