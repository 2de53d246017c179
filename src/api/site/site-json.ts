import { z } from 'zod'

export const siteResponse = z
  .object({
    name: z.string(),
    logoUrl: z.string().nullable().describe('Null for the logo of Atelier.'),
    colour: z.string().nullable().describe('Such as `#00693e`; null for the default.'),
    helpUrl: z.string().nullable(),
    signInText: z.string().nullable().describe('Plain text for the sign-in page.'),
    hasTerms: z.boolean().describe('True if users must accept terms of use.'),
  })
  .meta({ id: 'Site', description: 'The name and look of this installation.' })

export const termsResponse = z.object({
  terms: z
    .object({
      version: z.string(),
      text: z.string().describe('Plain text.'),
      accepted: z.boolean().describe('True if you have accepted this version.'),
    })
    .nullable()
    .describe('Null if the site has no terms of use.'),
})

export type SiteJson = Readonly<z.input<typeof siteResponse>>
export type TermsJson = Readonly<z.input<typeof termsResponse>>
