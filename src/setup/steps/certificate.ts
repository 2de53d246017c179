import { createPrivateKey, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { dirname } from 'node:path'
import { tryOr } from '../../system/fallbacks.ts'
import type { Answers, CertificateFiles } from '../answers.ts'
import { PATHS } from '../paths.ts'
import {
  run,
  type Step,
  type StepContext,
  type StepPlan,
  write,
  type WriteAction,
} from '../step.ts'

type Certificate = NonNullable<Answers['certificate']>

/** Nothing renews a self-signed certificate, and Apple's systems accept no longer time. */
const SELF_SIGNED_DAYS = 825

/** Returns the files that nginx reads. The site's own files stay where they are, so their renewal keeps working. */
export function certificateFiles(site: string, certificate: Certificate): CertificateFiles {
  if (certificate.kind === 'files') return certificate
  if (certificate.kind === 'self-signed')
    return { certificateFile: PATHS.certificate, keyFile: PATHS.certificateKey }
  const folder = `/etc/letsencrypt/live/${site}`
  return { certificateFile: `${folder}/fullchain.pem`, keyFile: `${folder}/privkey.pem` }
}

/** Gets or checks the certificate of the site. A node that joins only learns to trust a self-signed one. */
export function certificateStep(context: StepContext): Step | undefined {
  const { answers, origin } = context
  const { site, certificate, apps } = answers
  const step = { name: 'certificate', title: 'The certificate' }
  if (origin.kind === 'join') {
    const text = origin.site.certificate
    if (text === undefined) return undefined
    return { ...step, inputs: text, plan: () => ({ actions: trust(context, text) }) }
  }
  if (certificate === undefined) return undefined
  return {
    ...step,
    inputs: { site, certificate, apps },
    plan() {
      const { actions = [], conflicts = [] } =
        certificate.kind === 'files'
          ? { conflicts: [checkFiles(context, certificate, site)] }
          : certificate.kind === 'certbot'
            ? certbot(context, certificate)
            : selfSigned(context)
      return { actions, conflicts: [...conflicts, checkApps(context, certificate)] }
    },
  }
}

function checkApps(context: StepContext, certificate: Certificate): string | undefined {
  const { apps } = context.answers
  if (apps === undefined) return undefined
  const options = '--app-certificate-file FILE --app-key-file FILE'
  if (apps.certificate !== undefined)
    return checkFiles(context, apps.certificate, `*.${apps.domain}`)
  if (certificate.kind === 'certbot')
    return `A certificate for *.${apps.domain} needs a proof in your DNS, which setup cannot give. Get one with certbot's plugin for your DNS, and add ${options}.`
  const problem =
    certificate.kind === 'files' ? checkFiles(context, certificate, `*.${apps.domain}`) : undefined
  return problem && `${problem} For a separate certificate, add ${options}.`
}

/** The doctor opens the site as a browser does, so its server must trust the certificate. */
function trust({ server }: StepContext, content: WriteAction['content']) {
  const [folder, update] =
    server.packageManager === 'dnf'
      ? ['/etc/pki/ca-trust/source/anchors', 'update-ca-trust']
      : ['/usr/local/share/ca-certificates', 'update-ca-certificates']
  return [write(`${folder}/atelier-site.crt`, content), run(update)]
}

function selfSigned(context: StepContext): StepPlan {
  const { site, apps } = context.answers
  const earlier = context.origin.site
  // Browsers and the other nodes know that certificate.
  const isKept = earlier?.answers.site === site && earlier.answers.apps?.domain === apps?.domain
  const { certificate, certificateKey } = isKept && earlier.certificateKey ? earlier : {}
  const keys = dirname(PATHS.certificateKey)
  const extensions = [
    `subjectAltName=${isIP(site) ? 'IP' : 'DNS'}:${site}${apps ? `,DNS:*.${apps.domain}` : ''}`,
    // Servers trust this certificate, so it must not be able to sign others.
    'basicConstraints=critical,CA:FALSE',
    'extendedKeyUsage=serverAuth',
  ]
  const request = [
    ...`openssl req -x509 -new -key ${PATHS.certificateKey} -days ${SELF_SIGNED_DAYS}`.split(' '),
    '-subj',
    `/CN=${site.slice(0, 64)}`,
    ...extensions.flatMap((extension) => ['-addext', extension]),
  ]
  return {
    actions: [
      context.server.stat(keys) === undefined && run('install', '-d', '-m', '700', keys),
      write(
        PATHS.certificateKey,
        certificateKey ?? { outputOf: ['openssl', 'genrsa', '2048'] },
        'root',
      ),
      write(PATHS.certificate, certificate ?? { outputOf: request }),
      ...trust(context, { outputOf: ['cat', PATHS.certificate] }),
    ],
  }
}

function certbot(
  { answers: { site }, isSiteInDns, server }: StepContext,
  { email, server: authority }: Certificate & { readonly kind: 'certbot' },
): StepPlan {
  const options = [
    ...'--nginx --non-interactive --agree-tos --keep-until-expiring'.split(' '),
    ...(email === undefined ? ['--register-unsafely-without-email'] : ['--email', email]),
    ...(authority === undefined ? [] : ['--server', authority]),
    '--deploy-hook',
    'systemctl reload nginx',
  ]
  const timer = server.packageManager === 'dnf' ? 'certbot-renew.timer' : 'certbot.timer'
  return {
    conflicts: [
      isIP(site) !== 0 && 'certbot needs a host name, and not an address. Name one in --site.',
      !isSiteInDns &&
        `${site} has no address, so certbot cannot get a certificate. Point the name to this server in your DNS, or begin with --certificate self-signed.`,
    ],
    actions: [
      run('systemctl', 'enable', '--now', 'nginx'),
      {
        ...run('certbot', 'certonly', ...options, '--cert-name', site, '--domain', site),
        advice: `The authority must reach port 80 of this server under the name ${site}. To continue without it, add --certificate self-signed.`,
      },
      run('systemctl', 'enable', '--now', timer),
    ],
  }
}

function checkFiles(
  { server, now }: StepContext,
  { certificateFile, keyFile }: CertificateFiles,
  site: string,
): string | undefined {
  const missing = [certificateFile, keyFile].find((path) => !server.stat(path)?.isFile)
  if (missing !== undefined) return `There is no file ${missing}.`
  const text = (path: string) => server.read(path)?.toString() ?? ''
  const certificate = tryOr(() => new X509Certificate(text(certificateFile)), undefined)
  if (certificate === undefined) return `${certificateFile} has no certificate in PEM format.`
  const key = tryOr(() => createPrivateKey(text(keyFile)), undefined)
  if (key === undefined) return `${keyFile} has no key in PEM format, or the key has a passphrase.`
  if (!certificate.checkPrivateKey(key))
    return `${keyFile} does not match the first certificate in ${certificateFile}. Put the server's own certificate before the intermediate ones.`
  if (
    (isIP(site)
      ? certificate.checkIP(site)
      : certificate.checkHost(site.replace('*', 'any-app'))) === undefined
  )
    return `${certificateFile} is not valid for ${site}, only for ${certificate.subjectAltName ?? certificate.subject}.`
  if (Date.parse(certificate.validTo) <= now)
    return `${certificateFile} expired on ${certificate.validTo}. Renew it.`
  return undefined
}
