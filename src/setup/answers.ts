import { z } from 'zod'
import { IDE_NAMES } from '../config/ide-names.ts'

const signIn = z.discriminatedUnion('method', [
  z.object({ method: z.literal('pam'), admin: z.string() }),
  z.object({
    method: z.literal('openid'),
    issuer: z.string(),
    clientId: z.string(),
    groups: z.array(z.string()).readonly(),
    adminGroup: z.string(),
  }),
])

const certificateFiles = z.object({ certificateFile: z.string(), keyFile: z.string() })

export type CertificateFiles = z.infer<typeof certificateFiles>

const certificate = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('self-signed') }),
  z.object({
    kind: z.literal('certbot'),
    email: z.string().optional(),
    server: z.string().optional(),
  }),
  certificateFiles.extend({ kind: z.literal('files') }),
])

/** Records, site files and backups store this form, so later releases must read it. */
export const answersSchema = z.object({
  /** The host name for browsers. */
  site: z.string(),
  signIn,
  /** Undefined if the site's own load balancer has the certificate. Setup then installs no nginx. */
  certificate: certificate.optional(),
  /** The domain of web apps. Without its own certificate, that of the site covers it. */
  apps: z.object({ domain: z.string(), certificate: certificateFiles.optional() }).optional(),
  database: z.enum(['local', 'given']),
  homes: z.string(),
  ides: z.array(z.enum(IDE_NAMES)).readonly(),
  /** Further settings of the configuration, as TOML. */
  settings: z.string(),
  cluster: z.object({ network: z.string(), balancers: z.array(z.string()).readonly() }).optional(),
})

/** What an administrator has chosen, without secrets. */
export type Answers = z.infer<typeof answersSchema>

export const DEFAULT_ADMIN_GROUP = 'atelier-admins'
