import { z } from 'zod'
import { KEY_FACTS } from '../key-facts.ts'

/** The path of a picture that pages show. */
export const picturePath = z.string().regex(/^\/.*\.(?:svg|png|SVG|PNG)$/)
/** Describes `picturePath` in messages. */
export const A_PICTURE = 'the absolute path of a file that ends with .svg or .png'

const hexColour = z.string().regex(/^#[\da-fA-F]{6}$/)
const webOrMailUrl = z.url({ protocol: /^(?:https?|mailto)$/ })

/** `[site]`: the name and look of this installation, and its terms of use. */
export const siteTable = z
  .strictObject({
    name: z.string().min(1).max(40).default('Atelier').register(KEY_FACTS, {
      description: 'The name on all pages and in their titles.',
      reloadable: true,
    }),
    logo_file: picturePath.optional().register(KEY_FACTS, {
      description: 'The picture beside the name. Visitors see it before they sign in.',
      otherwise: 'the logo of Atelier',
      example: '/etc/atelier/logo.svg',
      right: A_PICTURE,
      reloadable: true,
    }),
    colour: hexColour.optional().register(KEY_FACTS, {
      description:
        'The colour of buttons and links. Pages darken or lighten it until text is readable.',
      otherwise: 'blue',
      example: '#00693e',
      right: 'a colour such as "#00693e"',
      reloadable: true,
    }),
    help_url: webOrMailUrl.optional().register(KEY_FACTS, {
      description: 'Where the link "Help" leads, in the menu and on the sign-in page.',
      otherwise: 'no such link',
      example: 'https://it.example.org/workbench',
      right: 'a URL that begins with https://, http:// or mailto:',
      reloadable: true,
    }),
    sign_in_text: z.string().min(1).max(2000).optional().register(KEY_FACTS, {
      description: 'Plain text on the sign-in page.',
      otherwise: 'none',
      example: 'Sign in with your university account.',
      reloadable: true,
    }),
    terms: z.string().min(1).max(50_000).optional().register(KEY_FACTS, {
      description: 'The terms of use as plain text. Each user must accept them.',
      otherwise: 'none',
      example: 'Do not store data about patients here.',
      reloadable: true,
    }),
    terms_version: z.string().min(1).max(40).default('1').register(KEY_FACTS, {
      description: 'The version of the terms. After a change, each user must accept them again.',
      reloadable: true,
    }),
  })
  .prefault({})
