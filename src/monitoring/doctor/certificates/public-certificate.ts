import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { connect } from 'node:tls'
import { failed, skipped, type Check } from '../check.ts'
import { trustedCertificates } from '../../../system/trusted-certificates.ts'
import { judged } from './certificate.ts'

const LIMIT_MS = 5000
const CHAIN =
  "Configure the server to send its intermediate certificates too (nginx: the file fullchain.pem). If your own authority signed the certificate, add it to this server's trusted authorities (update-ca-certificates)."
const SELF_SIGNED =
  'Browsers show a warning too, so replace it with a certificate from an authority. To test Atelier with this one, copy it to /usr/local/share/ca-certificates/atelier-site.crt and run update-ca-certificates.'

export const publicCertificate: Check = {
  name: 'certificate-public',
  area: 'sessions',
  looksAt: 'the certificate of the public address',
  async run({ publicUrl }) {
    if (publicUrl === undefined) return skipped('The public address is unknown.')
    const { protocol, hostname, port, host } = new URL(publicUrl)
    if (protocol !== 'https:') {
      const isLocal = /^(localhost|127\.|\[::1\])/.test(hostname)
      if (isLocal) return skipped('Other machines cannot reach a loopback address.')
      return failed(
        `${publicUrl} is not encrypted, so others on the network can read passwords.`,
        'Put a proxy with TLS in front of Atelier, or set server.certificate_file. Then change routing.public_url to https.',
      )
    }
    const name = hostname.replace(/^\[(.*)\]$/, '$1')
    const shown = await shownAt(name, Number(port || 443))
    if (typeof shown === 'string') {
      const says = `${host} does not show a certificate: ${shown}.`
      return { ...failed(says, 'See the check "public-url".'), dependsOn: ['public-url'] }
    }
    const what = `The certificate of ${host}`
    const renew = 'Renew it (for example with certbot renew), and reload the server that uses it.'
    const finding = judged(shown.certificate, { what, host: name, now: Date.now(), renew })
    if (finding.result === 'failed' || shown.distrust === undefined) return finding
    if (shown.distrust === 'DEPTH_ZERO_SELF_SIGNED_CERT') {
      return failed(`${what} is not trusted because it is self-signed.`, SELF_SIGNED)
    }
    return failed(`${what} is not trusted: ${shown.distrust}.`, CHAIN)
  },
}

/** Returns the certificate, with the reason if it is not trusted, or the reason why there is none. */
async function shownAt(
  host: string,
  port: number,
): Promise<{ certificate: X509Certificate; distrust: string | undefined } | string> {
  const socket = connect({
    host,
    port,
    ...(isIP(host) === 0 && { servername: host }),
    ca: [...trustedCertificates()],
    // Accepts any certificate in order to examine it. The connection sends no data.
    rejectUnauthorized: false,
  })
  try {
    return await new Promise((resolve) => {
      socket.setTimeout(LIMIT_MS, () => resolve('the server does not answer'))
      socket.once('error', ({ message }) => resolve(message))
      socket.once('secureConnect', () => {
        const certificate = new X509Certificate(socket.getPeerCertificate().raw)
        const { authorizationError: error } = socket
        const distrust = socket.authorized ? undefined : String(error)
        resolve({ certificate, distrust })
      })
    })
  } finally {
    socket.destroy()
  }
}
