import { open } from 'node:fs/promises'
import { AtelierError } from '../../errors.ts'

/** Describes the response with a picture from the configuration. */
export const PICTURE_RESPONSE = {
  description: 'The picture.',
  texts: { 'image/svg+xml': 'A drawing.', 'image/png': 'A picture.' },
} as const

/** Returns the response with a picture from the configuration. Throws NOT_FOUND without a readable file. */
export async function pictureAt(path: string | undefined) {
  const file = path?.startsWith('/') ? await open(path).catch(() => undefined) : undefined
  if (path === undefined || file === undefined) throw new AtelierError('NOT_FOUND')
  const type = /\.svg$/i.test(path) ? 'image/svg+xml' : 'image/png'
  return {
    status: 200,
    // A drawing can contain scripts, which would run if a user opened its address.
    headers: {
      'Content-Security-Policy':
        "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:",
      'Cache-Control': 'private, max-age=300',
    },
    text: { type, content: file.createReadStream() },
  } as const
}
