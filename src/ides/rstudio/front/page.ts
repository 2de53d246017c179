import { readFileSync } from 'node:fs'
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
  const sources = ['../page-requests.js', '../page-job.js', '../page.js'].map((name) =>
    readFileSync(new URL(name, import.meta.url), 'utf8'),
  )
  return `(() => {const HOME = ${JSON.stringify(home)};\n${withPageApi(sessionId, sources.join('\n'))}})()`
}
