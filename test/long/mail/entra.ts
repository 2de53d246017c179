import { once } from 'node:events'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer as createProxy, type IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import type { Test } from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { PlainBrowser } from '../../fixtures/identity/identity-provider.ts'
import { begin, finish } from '../../fixtures/identity/openid-steps.ts'
import { authority } from '../../fixtures/network/authority.ts'

/** A member of the tenant. */
export interface Member {
  readonly principalName: string
  readonly mail: string
  /** Whether the tenant has proven to own the domain of `mail`. */
  readonly ownsDomain: boolean
}

/**
 * Starts a stand-in for Entra ID, whose ID tokens have the claims of Microsoft's reference for version 2.0. Atelier recognises
 * Entra ID by its address, so the stand-in is also the proxy of `program`, and answers all its requests itself.
 */
export async function startEntra(t: Test, issuer: string) {
  if (Object.keys(networkInterfaces()).join() !== 'lo')
    throw new Error('the stand-in for Entra ID must have no network')
  const signer = authority(t)
  const files = signer.sign('entra', `DNS:${new URL(issuer).hostname}`)
  const { privateKey, publicKey } = await generateKeyPair('RS256')
  const idTokens = new Map<string, string>()
  async function respond(request: IncomingMessage) {
    if (request.url?.endsWith('/keys')) return { keys: [await exportJWK(publicKey)] }
    if (request.url?.endsWith('/token')) {
      const code = new URLSearchParams(await text(request)).get('code') ?? ''
      return { token_type: 'Bearer', access_token: 'made-up', id_token: idTokens.get(code) }
    }
    return {
      issuer,
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
    }
  }
  const server = createServer(
    { cert: readFileSync(files.certificate_file), key: readFileSync(files.key_file) },
    (request, response) =>
      void respond(request).then((body) =>
        response.setHeader('content-type', 'application/json').end(JSON.stringify(body)),
      ),
  )
  const proxy = createProxy().listen(0, '127.0.0.1')
  proxy.on('connect', (_request, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    server.emit('connection', socket)
    t.teardown(() => socket.destroy())
  })
  await once(proxy, 'listening')
  t.teardown(() => proxy.close())

  const variables = {
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    NODE_EXTRA_CA_CERTS: signer.file,
  }
  const program = join(dirname(signer.file), 'atelier.mjs')
  chmodSync(dirname(program), 0o755)
  writeFileSync(
    program,
    `Object.assign(process.env, ${JSON.stringify(variables)}); await import(${JSON.stringify(BUILT_PROGRAM)})`,
  )

  return {
    /** Runs Atelier with the variables that lead to the stand-in. */
    program,
    /** Signs in at a node, for an application that has these optional claims. */
    async signIn(address: string, member: Member, optionalClaims: readonly string[]) {
      const browser = new PlainBrowser()
      const query = new URL(await begin(browser, address)).searchParams
      const hasEmail = optionalClaims.includes('email') || query.get('scope')?.includes('email')
      const claims = {
        ver: '2.0',
        iss: issuer,
        aud: query.get('client_id') ?? '',
        nonce: query.get('nonce'),
        sub: Buffer.from(member.principalName).toString('base64url'),
        preferred_username: member.principalName,
        ...(hasEmail && { email: member.mail }),
        ...(hasEmail && optionalClaims.includes('xms_edov') && { xms_edov: member.ownsDomain }),
      }
      const state = query.get('state') ?? ''
      const token = new SignJWT(claims).setIssuedAt().setExpirationTime('1h')
      idTokens.set(state, await token.setProtectedHeader({ alg: 'RS256' }).sign(privateKey))
      const answer = `${address}/sign-in?${new URLSearchParams({ code: state, state }).toString()}`
      const { message } = await finish(browser, address, answer)
      if (message !== undefined) throw new Error(message)
      return new ApiUser({ address, cookie: browser.cookie })
    },
  }
}
