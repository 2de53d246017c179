import { parseDatabaseUrl } from '../../config/database-url.ts'
import { IDE_NAMES } from '../../config/ide-names.ts'
import { type Answers, DEFAULT_ADMIN_GROUP } from '../../setup/answers.ts'
import {
  parseAccountName,
  parseAddresses,
  parseAppDomain,
  parseChoice,
  parseIssuer,
  parseList,
  parseName,
  parseNetwork,
  parsePlainPath,
  parseSite,
} from '../../setup/parse-answers.ts'
import { PATHS } from '../../setup/paths.ts'
import type { PlanInput, SetupRequest } from '../../setup/step.ts'
import { checksPasswords } from '../../setup/steps/accounts.ts'
import { createsAdmin } from '../../setup/steps/administrator.ts'
import { findOpenHomes, hasDecidedHomes } from '../../setup/steps/homes.ts'
import { type Questions, readSecret, readTextFile } from './questions.ts'

export interface Known extends Pick<PlanInput, 'server' | 'record' | 'origin'> {
  /** True if the answers in the record belong to a site or a role that this server has left. */
  readonly isReopened?: boolean
}

const NAMED_HOMES = 5
const OPENID_FLAGS = ['issuer', 'clientId', 'clientSecretFile', 'groups', 'adminGroup'] as const

/** Returns the answers for this run. Options win over those of an earlier run, a site file or a backup. */
export async function collectAnswers(questions: Questions, known: Known): Promise<Answers> {
  const { origin, record } = known
  const ides = questions.option('ides', (text) =>
    parseList(text.replaceAll(/\s+/g, ',')).map((name) => parseChoice(name, IDE_NAMES)),
  )
  if (origin.kind === 'join')
    return {
      ...origin.site.answers,
      ides: ides ?? record?.answers.ides ?? origin.site.answers.ides,
    }
  if (origin.site !== undefined) {
    const fixed = [
      'signIn',
      'issuer',
      'clientId',
      'groups',
      'adminGroup',
      'homes',
      'settings',
    ] as const
    questions.refuse(fixed, 'does not apply, because the backup has the configuration')
  }
  const earlier = (known.isReopened ? undefined : record?.answers) ?? origin.site?.answers
  const site = await questions.answer('site', {
    text: 'Host name of the site, such as workbench.example.org',
    parse: parseSite,
    earlier: earlier?.site,
  })
  const signIn = await collectSignIn(questions, earlier?.signIn, known)
  const cluster = await collectCluster(questions, earlier?.cluster)
  const hasBalancer = (cluster?.balancers.length ?? 0) > 0
  return {
    site,
    signIn,
    certificate: await collectCertificate(questions, earlier?.certificate, hasBalancer),
    apps: collectApps(questions, earlier?.apps, site),
    database: questions.flags.databaseUrlFile ? 'given' : (earlier?.database ?? 'local'),
    homes: questions.option('homes', parsePlainPath) ?? earlier?.homes ?? '/home',
    ides:
      ides ??
      (origin.kind === 'restore' ? record?.answers.ides : undefined) ??
      earlier?.ides ??
      IDE_NAMES,
    settings: questions.option('settings', readTextFile) ?? earlier?.settings ?? '',
    cluster,
  }
}

async function collectSignIn(
  questions: Questions,
  earlier: Answers['signIn'] | undefined,
  { server }: Known,
): Promise<Answers['signIn']> {
  const { admin, issuer } = questions.flags
  const method = await questions.answer('signIn', {
    text: 'Sign-in with the accounts of this server (pam), or with OpenID Connect (openid)',
    parse: (text) => parseChoice(text.replace(/\s*connect$/i, ''), ['pam', 'openid'] as const),
    earlier: issuer !== undefined ? 'openid' : admin !== undefined ? 'pam' : earlier?.method,
    standard: 'pam',
  })
  if (method === 'pam') {
    questions.refuse(OPENID_FLAGS, 'needs --sign-in openid')
    return {
      method,
      admin: await questions.answer('admin', {
        text: 'Account of the first administrator, new or existing',
        parse: (text) => parseAccountName(text, (name) => server.account(name)?.name === name),
        earlier: earlier?.method === method ? earlier.admin : undefined,
      }),
    }
  }
  questions.refuse(
    ['admin', 'adminPasswordFile'],
    'needs --sign-in pam. With OpenID Connect, the members of --admin-group are the administrators',
  )
  const before = earlier?.method === method ? earlier : undefined
  return {
    method,
    issuer: await questions.answer('issuer', {
      text: 'Issuer of the identity provider, such as https://sso.example.org/realms/staff',
      parse: parseIssuer,
      earlier: before?.issuer,
    }),
    clientId: await questions.answer('clientId', {
      text: 'Client id',
      parse: parseName,
      earlier: before?.clientId,
    }),
    groups: await questions.answer('groups', {
      text: "The provider's groups that may sign in, separated by commas",
      parse: parseList,
      earlier: before?.groups,
    }),
    adminGroup: await questions.answer('adminGroup', {
      text: "The provider's group of administrators",
      parse: parseName,
      earlier: before?.adminGroup,
      standard: DEFAULT_ADMIN_GROUP,
    }),
  }
}

function collectApps(
  questions: Questions,
  earlier: Answers['apps'],
  site: string,
): Answers['apps'] {
  const domain =
    questions.option('appDomain', (text) => parseAppDomain(text, site)) ?? earlier?.domain
  if (domain === undefined) {
    questions.refuse(['appCertificateFile', 'appKeyFile'], 'needs --app-domain')
    return undefined
  }
  const before = earlier?.certificate
  const certificateFile =
    questions.option('appCertificateFile', parsePlainPath) ?? before?.certificateFile
  const keyFile = questions.option('appKeyFile', parsePlainPath) ?? before?.keyFile
  if (certificateFile !== undefined && keyFile !== undefined)
    return { domain, certificate: { certificateFile, keyFile } }
  questions.refuse(['appCertificateFile'], 'needs --app-key-file')
  questions.refuse(['appKeyFile'], 'needs --app-certificate-file')
  return { domain }
}

async function collectCluster(
  questions: Questions,
  earlier: Answers['cluster'],
): Promise<Answers['cluster']> {
  if (!questions.flags.cluster && earlier === undefined) {
    questions.refuse(['network', 'balancer', 'siteFile'], 'needs --cluster')
    return undefined
  }
  return {
    network: await questions.answer('network', {
      text: "Network of the cluster's servers, such as 10.0.0.0/24",
      parse: parseNetwork,
      earlier: earlier?.network,
    }),
    balancers: questions.option('balancer', parseAddresses) ?? earlier?.balancers ?? [],
  }
}

async function collectCertificate(
  questions: Questions,
  earlier: Answers['certificate'],
  hasBalancer: boolean,
): Promise<Answers['certificate']> {
  const { flags } = questions
  const known = flags.certificateFile === undefined ? earlier?.kind : 'files'
  const kind =
    hasBalancer && known === undefined && flags.certificate === undefined
      ? undefined
      : await questions.answer('certificate', {
          text: "Certificate from Let's Encrypt, whose terms you then accept (certbot), from your own files (files), or self-signed",
          parse: (text) => parseChoice(text, ['certbot', 'files', 'self-signed'] as const),
          earlier: known,
        })
  if (kind !== 'files')
    questions.refuse(['certificateFile', 'keyFile'], 'needs --certificate files')
  if (kind !== 'certbot') questions.refuse(['email', 'acmeServer'], 'needs --certificate certbot')
  if (kind === 'certbot') {
    const before = earlier?.kind === kind ? earlier : undefined
    return {
      kind,
      email: questions.option('email', parseName) ?? before?.email,
      server: questions.option('acmeServer', parseIssuer) ?? before?.server,
    }
  }
  if (kind !== 'files') return kind && { kind }
  const before = earlier?.kind === kind ? earlier : undefined
  return {
    kind,
    certificateFile: await questions.answer('certificateFile', {
      text: 'File with the certificate and its intermediate ones',
      parse: parsePlainPath,
      earlier: before?.certificateFile,
    }),
    keyFile: await questions.answer('keyFile', {
      text: 'File with its key',
      parse: parsePlainPath,
      earlier: before?.keyFile,
    }),
  }
}

/** Offers once to close the homes that other users can enter. Without a terminal, only the option changes them. */
export async function askToCloseHomes(
  questions: Questions,
  { homes }: Answers,
  known: Known,
): Promise<boolean | undefined> {
  const parse = (text: string) => parseChoice(text, ['yes', 'no', 'y', 'n']).startsWith('y')
  const chosen = questions.option('closeHomes', parse)
  const mayAsk = questions.hasTerminal && known.origin.kind !== 'join' && !hasDecidedHomes(known)
  if (chosen !== undefined || !mayAsk) return chosen
  const owners = findOpenHomes(known, homes).map(({ owner }) => owner)
  if (owners.length === 0) return undefined
  const more = owners.length > NAMED_HOMES ? ` and ${owners.length - NAMED_HOMES} more` : ''
  const text = `Other users can read the homes of ${owners.slice(0, NAMED_HOMES).join(', ')}${more}. Close them? (yes or no)`
  return questions.answer('closeHomes', { text, parse, standard: 'yes' })
}

/** Returns the secrets that this run needs. A dry run asks for none. */
export async function collectSecrets(
  questions: Questions,
  answers: Answers,
  known: Known,
): Promise<SetupRequest['secrets']> {
  const { signIn } = answers
  const { origin, server } = known
  const secret = (...[name, ...rest]: Parameters<Questions['secret']>) =>
    questions.flags.dryRun && !questions.flags[name]
      ? 'not asked in a dry run'
      : questions.secret(name, ...rest)
  const databaseUrl = questions.option('databaseUrlFile', readDatabaseUrl)
  if (signIn.method === 'openid') {
    const isKnown = origin.site !== undefined || server.stat(PATHS.clientSecret) !== undefined
    const clientSecret = isKnown
      ? questions.option('clientSecretFile', readSecret)
      : await secret('clientSecretFile', 'Client secret')
    return { databaseUrl, clientSecret: clientSecret?.trim() }
  }
  const text = `Password for the new account ${signIn.admin}`
  const adminPassword =
    checksPasswords({ answers, origin }) && createsAdmin(known, signIn.admin)
      ? await secret('adminPasswordFile', text, { isNew: true })
      : questions.option('adminPasswordFile', readSecret)
  return { databaseUrl, adminPassword }
}

function readDatabaseUrl(file: string): string {
  const url = readSecret(file).trim()
  if (parseDatabaseUrl(url) !== undefined) return url
  throw new Error(
    `${file} must have a URL such as postgres://user:password@host:5432/database, with special characters of the password as codes, such as %23 for #.`,
  )
}
