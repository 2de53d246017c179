import { systemCode } from '../../../errors.ts'
import { newSignInToken } from '../../../supervisor/sign-in-link.ts'
import { failed, ok, skipped, warning, type Check, type Finding } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { Browser } from './browser.ts'

const TOKEN_MS = 60_000

const CERTIFICATE = /CERT|SELF_SIGNED|ALTNAME|ISSUER|SIGNATURE/
const MENDS: readonly (readonly [codes: RegExp, mend: string])[] = [
  [/^ENOTFOUND|^EAI_/, 'Add the name to DNS, or correct routing.public_url.'],
  [/^ECONNREFUSED/, 'Start the load balancer, and make it listen at this address.'],
  [CERTIFICATE, 'See the check "certificate-public".'],
]

/** Connects to Atelier like a browser, and signs in. */
export const publicUrl: Check = {
  name: 'public-url',
  area: 'sessions',
  looksAt: 'whether Atelier works at its public address',
  dependsOn: ['database'],
  async run(context) {
    const { publicUrl: url } = context
    if (url === undefined) {
      return skipped('The public address is unknown. Set routing.public_url, or use --url.')
    }
    if ((await context.life()) !== 'runs') return skipped('No node is running here.')
    const browser = new Browser({ address: url })
    const health = await browser.send('GET', '/health').catch((error: unknown) => error)
    if (health instanceof Error) {
      const code = systemCode(health) ?? ''
      const mend = MENDS.find(([codes]) => codes.test(code))?.[1]
      const finding = failed(
        `This server cannot reach ${url}: ${health.message}`,
        mend ??
          'Check the network between this server and that address, and the log of the load balancer.',
      )
      return { ...finding, dependsOn: CERTIFICATE.test(code) ? ['certificate-public'] : [] }
    }
    const { status, body } = health as Awaited<ReturnType<Browser['send']>>
    if (status === 200 && body.includes('"ok"')) return signsIn(context, browser)
    return failed(
      `${url} does not lead to Atelier: it responded with status ${status}.`,
      'Configure the load balancer to forward all paths to the nodes, and check its log.',
    )
  },
}

async function signsIn(context: DoctorContext, browser: Browser): Promise<Finding> {
  const { config, log, user: named } = context
  const ways = `${browser.address} leads to Atelier`
  if (named === undefined) return ok(`${ways}.`)
  const { token } = await newSignInToken(config, log, TOKEN_MS, { named })
  const { status, headers } = await browser.send('POST', '/api/v1/sign-in', { token })
  if (status === 403) {
    return failed(
      `${ways}, but users cannot sign in, because the load balancer changes the Host header.`,
      "Configure it to forward the browser's Host header, including the port (nginx: proxy_set_header Host $http_host).",
    )
  }
  const isSecure = /;\s*secure/i.test(headers['set-cookie']?.[0] ?? '')
  if (status === 204 && browser.address.startsWith('https:') && !isSecure) {
    return warning(
      `${ways}, but Atelier does not know that browsers use HTTPS.`,
      'Configure the load balancer to send X-Forwarded-Proto: https, and add its address to server.trusted_proxies.',
    )
  }
  return status === 204
    ? ok(`${ways}, and signing in works.`)
    : failed(`${ways}, but signing in failed with status ${status}.`, 'Check the log of the node.')
}
