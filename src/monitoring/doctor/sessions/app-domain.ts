import { systemCode } from '../../../errors.ts'
import { appAddress } from '../../../sessions/web-apps/app-address.ts'
import { failed, ok, skipped, type Check, type Finding } from '../check.ts'
import { type HttpResponse, Browser } from './browser.ts'

/** An app that does not exist. Its id is valid, so that nodes look for its session. */
const NO_APP = { id: 'doctor', port: 1 }

/** Checks that all names below the domain of web apps lead to Atelier. */
export const appDomain: Check = {
  name: 'app-domain',
  area: 'sessions',
  looksAt: 'whether the names below routing.app_domain lead to Atelier',
  isFor: ({ routing }) => routing.app_domain !== undefined,
  dependsOn: ['public-url'],
  async run(context) {
    const { publicUrl, config } = context
    const { app_domain: domain = '' } = config.routing
    if (publicUrl === undefined) {
      return skipped('The public address is unknown. Set routing.public_url, or use --url.')
    }
    if ((await context.life()) !== 'runs') return skipped('No node is running here.')
    const { protocol, host } = new URL(publicUrl)
    const scheme = protocol === 'https:' ? 'https' : 'http'
    const address = appAddress(NO_APP, { scheme, host }, domain)
    if (
      address === undefined ||
      address.endsWith('.localhost') ||
      address.includes('.localhost:')
    ) {
      return skipped('Browsers on this machine use names below localhost.')
    }
    const answer = await new Browser({ address })
      .send('GET', '/health')
      .catch((error: Error) => error)
    return judgeResponse(answer, { address, domain })
  },
}

/** Judges the answer to a request for `/health` at the own address of a web app that does not exist. */
export function judgeResponse(
  response: Pick<HttpResponse, 'status' | 'body'> | Error,
  { address, domain }: { readonly address: string; readonly domain: string },
): Finding {
  return response instanceof Error
    ? unreachable(address, domain, response)
    : judged(address, response)
}

function unreachable(address: string, domain: string, error: Error): Finding {
  const code = systemCode(error) ?? ''
  const mend = /^ENOTFOUND|^EAI_/.test(code)
    ? `Add the name *.${domain} to DNS, with the address of Atelier's own name.`
    : /CERT|SELF_SIGNED|ALTNAME|ISSUER|SIGNATURE/.test(code)
      ? `Use a certificate for *.${domain}.`
      : 'Make the load balancer listen there too.'
  return failed(`Web apps cannot be opened: ${address} is unreachable: ${error.message}`, mend)
}

function judged(address: string, { status, body }: Pick<HttpResponse, 'status' | 'body'>): Finding {
  if (body.includes('SESSION_NOT_FOUND')) return ok(`Web apps have addresses such as ${address}.`)
  // Atelier's own page answers if the name of the host was lost on the way.
  return status === 200 && body.includes('"ok"')
    ? failed(
        `${address} leads to Atelier, but the load balancer changes the Host header.`,
        "Configure it to forward the browser's Host header, including the port (nginx: proxy_set_header Host $http_host).",
      )
    : failed(
        `${address} does not lead to Atelier: it responded with status ${status}.`,
        'Configure the load balancer to forward all names of this domain to the nodes (nginx: the site atelier-apps).',
      )
}
