import { z } from 'zod'
import { MAIL_ADDRESS, MAIL_DOMAIN } from '../../system/formats/mail-address.ts'
import { KEY_FACTS, type KeyFacts, optionalPath } from '../key-facts.ts'

const optionalText = (form: RegExp, facts: KeyFacts) =>
  z
    .string()
    .regex(form)
    .optional()
    .register(KEY_FACTS, { ...facts, reloadable: true })

/** `[mail]`: the SMTP server through which Atelier writes to users and to the readers of their reports. */
export const mailTable = z
  .strictObject({
    host: optionalText(/^([\w.-]+|[\da-f]*:[\da-f]*:[\da-f:]*)$/i, {
      description: 'The SMTP server. Every node must reach it.',
      otherwise: 'Atelier sends no mail',
      example: 'smtp.example.com',
      right: 'a host without a port, such as "smtp.example.com"',
    }),
    port: z
      .int()
      .min(1)
      .max(65_535)
      .default(587)
      .register(KEY_FACTS, { description: 'The port of the SMTP server.', reloadable: true }),
    tls: z.enum(['starttls', 'implicit', 'off']).default('starttls').register(KEY_FACTS, {
      description:
        'How the connection is encrypted. starttls: the server must offer STARTTLS, as on port 587. implicit: from the first byte, as on port 465. off: mail and password travel in clear text.',
      reloadable: true,
    }),
    ca_file: optionalPath({
      description:
        "The certificates of the authorities that may sign the SMTP server's certificate, in PEM.",
      otherwise: 'the public authorities and those of the system',
      example: '/etc/atelier/mail-ca.pem',
      reloadable: true,
    }),
    helo_name: optionalText(MAIL_DOMAIN, {
      description: 'The name with which Atelier greets the SMTP server (EHLO).',
      otherwise: 'the name of the host if it has a domain, else the domain of mail.from',
      example: 'workbench.example.com',
      right: 'a domain name, such as "workbench.example.com"',
    }),
    user: optionalText(/./, {
      description: 'The name with which Atelier signs in at the SMTP server.',
      otherwise: 'no sign-in',
      example: 'atelier',
      right: 'a text',
    }),
    password: optionalText(/./, {
      description: 'The password of mail.user.',
      otherwise: 'none',
      example: 'the-password',
      right: 'a text',
      secret: true,
    }),
    from: optionalText(MAIL_ADDRESS, {
      description: 'The address of the sender. It is required with mail.host.',
      otherwise: 'none',
      example: 'workbench@example.com',
      right: 'an address without a name, such as "workbench@example.com"',
    }),
    domain: optionalText(MAIL_DOMAIN, {
      description:
        'If the identity provider sends no trusted address for a user, mail goes to the name of the user at this domain.',
      otherwise: 'such users get no mail',
      example: 'example.com',
      right: 'a domain without @, such as "example.com"',
    }),
    reader_domains: z
      .array(z.string().regex(MAIL_DOMAIN))
      .default([])
      .register(KEY_FACTS, {
        description:
          'The domains to which users may send the documents of their jobs. A domain does not include its subdomains.',
        otherwise: 'no documents are sent',
        example: ['example.com'],
        right: 'a list of domains without @, such as ["example.com"]',
        reloadable: true,
      }),
    document_limit_mib: z.int().min(1).max(50).default(7).register(KEY_FACTS, {
      description:
        'The most that Atelier attaches to one mail. The mail is about 1.4 times as large.',
      unit: 'MiB',
      reloadable: true,
    }),
    per_day: z.int().min(1).max(10_000).default(200).register(KEY_FACTS, {
      description:
        'How many mails of each kind a user can cause in 24 hours. A document counts once for each reader.',
      reloadable: true,
    }),
  })
  .refine(({ host, from }) => host === undefined || from !== undefined, {
    path: ['from'],
    error: 'is missing; mail needs the address of its sender',
  })
  .refine(({ user, password }) => (user === undefined) === (password === undefined), {
    path: ['password'],
    error: 'and mail.user belong together; set both or neither',
  })
  .prefault({})
