import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { withPageApi } from '../../page-scripts.ts'
import type { FrontSettings } from './protocol.ts'

/** The path of the script that connects RStudio's page with Atelier. */
export const SCRIPT_PATH = '/.atelier/page.js'

/** Adds Atelier's script to RStudio's page. It must run before RStudio sends its first request. */
export function withScript(html: string): string {
  return html.replace('</title>', `</title>\n  <script src=".${SCRIPT_PATH}"></script>`)
}

/** Returns Atelier's script for the pages of a session. */
export function pageScript({ sessionId, home }: Pick<FrontSettings, 'sessionId' | 'home'>): string {
  const sources = [
    '../page/frames.js',
    '../page-requests.js',
    '../page-job.js',
    '../page.js',
    '../page-trust.js',
  ].map((name) => readFileSync(new URL(name, import.meta.url), 'utf8'))
  return `(() => {const HOME = ${JSON.stringify(home)};\n${withPageApi(sessionId, sources.join('\n'))}})()`
}

/** The pages that RStudio shows in frames, and into which it reaches. */
const IN_FRAME = /^\/(?:rmd_output|html_preview|chunk_output|session|presentation|help\/preview)\b/

/** Returns whether a request opens a page that needs `frameScript`. */
export function opensFrame({ url = '', headers }: IncomingMessage): boolean {
  return IN_FRAME.test(url) && /\btext\/html\b/.test(headers.accept ?? '')
}

/** Returns the HTML that lets a sandboxed page work with RStudio's page. */
export function frameScript(): string {
  return `<script>${readFileSync(new URL('../page/in-frame.js', import.meta.url), 'utf8')}</script>`
}

/** The path at which page-trust.js gets the folders that wait for the user's trust, and posts a trusted one. */
export const TRUST_PATH = '/.atelier/trust'

/** Responds to page-trust.js. `directory` is the private folder of the session. */
export async function respondToTrustRequest(
  request: IncomingMessage,
  response: ServerResponse,
  directory: string,
): Promise<void> {
  try {
    const words = request.method === 'POST' ? ['add', await text(request)] : ['list']
    const { stdout } = await promisify(execFile)('/bin/sh', [`${directory}/trust`, ...words])
    response
      .writeHead(200, { 'content-type': 'text/plain', 'cache-control': 'no-store' })
      .end(stdout)
  } catch {
    response.writeHead(507).end()
  }
}
