import { once } from 'node:events'
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { extname } from 'node:path'
import { contentType } from 'mime-types'
import { IDE_SANDBOX } from '../../auth/sandbox-policy.ts'
import { parseRange } from '../../files/file-content.ts'
import type { StoredFile } from '../../publications/publication.ts'
import type { VersionFiles } from '../../publications/version-files.ts'
import type { Insertion } from './own-pages.ts'

/** Returns the headers of every file. `isForPage` says that the request has a pass, so that the page's scripts may read the file. */
export function documentHeaders(type: string, isForPage: boolean): OutgoingHttpHeaders {
  return {
    'content-type': type,
    'cache-control': 'private, no-cache',
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    // Browsers show no PDF in a sandbox, and run none as a page of our origin.
    ...(type !== 'application/pdf' && { 'content-security-policy': IDE_SANDBOX }),
    ...(isForPage && { 'access-control-allow-origin': '*' }),
  }
}

export function typeOf(path: string): string {
  return contentType(extname(path)) || 'application/octet-stream'
}

/** Sends a file of a version, or the requested range of it. With an insertion, it sends the whole file. */
export async function sendFile(
  files: Pick<VersionFiles, 'read'>,
  { request, response }: { readonly request: IncomingMessage; readonly response: ServerResponse },
  sent: { version: string; file: StoredFile; isForPage: boolean; insertion: Insertion | undefined },
): Promise<void> {
  const { version, file, isForPage, insertion } = sent
  const { range, 'if-range': ifRange, 'if-none-match': ifNoneMatch } = request.headers
  const etag = `"${version}${insertion ? '+' : ''}"`
  const headers = Object.assign(documentHeaders(typeOf(file.path), isForPage), {
    etag,
    'accept-ranges': 'bytes',
  })
  if (ifNoneMatch?.includes(etag)) return void response.writeHead(304, headers).end()
  const part =
    insertion === undefined && (ifRange ?? etag) === etag ? parseRange(range, file.size) : undefined
  if (part === 'outside')
    return void response
      .writeHead(416, { ...headers, 'content-range': `bytes */${file.size}` })
      .end()
  const { from, to } = part ?? { from: 0, to: file.size }
  headers['content-length'] = to - from + (insertion?.text.length ?? 0)
  if (part) headers['content-range'] = `bytes ${from}-${to - 1}/${file.size}`
  // Not before the first bytes, so that an outage of the database still gets its message.
  const begin = () => response.headersSent || response.writeHead(part ? 206 : 200, headers)
  const send = async (start: number, end: number) => {
    let left = request.method === 'HEAD' ? 0 : end - start
    for await (const piece of files.read(
      version,
      file.offset + start,
      file.offset + start + left,
    )) {
      if (response.destroyed) return
      begin()
      left -= piece.length
      if (!response.write(piece) && left > 0) await drained(response)
    }
    begin()
  }
  if (insertion) {
    await send(0, insertion.at)
    response.write(insertion.text)
  }
  await send(insertion?.at ?? from, to)
  response.end()
}

async function drained(response: ServerResponse): Promise<void> {
  const done = new AbortController()
  const { signal } = done
  await Promise.race([once(response, 'drain', { signal }), once(response, 'close', { signal })])
  done.abort()
}
