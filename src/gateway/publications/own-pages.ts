// What Atelier adds to a published document.
import { escapeHtml } from '../../system/formats/escape-html.ts'

/** Below this path are the scripts of the notebook page. They are the same for everybody, so they need no sign-in. */
const NOTEBOOK_FILES = '/p/.notebook/'

/** The number of first bytes of a page that `findInsertion` needs. */
export const HEAD_BYTES = 2048

/** In a sandbox, each use of the browser's storage throws, which breaks the tabs and themes of Quarto. This one lasts as long as the page. */
const STORAGE = `for (const name of ['localStorage', 'sessionStorage']) {
  const items = new Map()
  Object.defineProperty(window, name, { value: {
    getItem: (key) => items.get(String(key)) ?? null, setItem: (key, value) => void items.set(String(key), String(value)),
    removeItem: (key) => void items.delete(String(key)), clear: () => items.clear(),
    key: (index) => [...items.keys()][index] ?? null, get length() { return items.size } } })
}`

const DATE_STYLE =
  'position:fixed;left:8px;bottom:8px;z-index:2147483647;padding:2px 8px;border:1px solid #767676;border-radius:6px;background:#fff;color:#222;font:12px/1.6 system-ui,sans-serif'

/** Text that is sent before the byte `at` of a file. It has only ASCII. */
export interface Insertion {
  readonly at: number
  readonly text: string
}

/** Returns the page that shows the notebook at its own address. Its script is in web/publications/notebook-page. */
export function notebookPage(title: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<link rel="stylesheet" href="${NOTEBOOK_FILES}main.css">
<main aria-busy="true"></main>
<script src="${NOTEBOOK_FILES}main.js"></script>
<script>${STORAGE}</script>
</html>
`
}

/**
 * Returns the script for a page that begins with `head`. With `endedAt`, it shows when the page's job has ended. It follows
 * the doctype, because anything before that changes the layout. A page in UTF-16 gets none.
 */
export function findInsertion(head: Buffer, endedAt?: string): Insertion | undefined {
  const start = head.toString('latin1')
  if (/^(?:\xff\xfe|\xfe\xff)/.test(start)) return undefined
  const [before = ''] =
    /^(?:\xef\xbb\xbf)?(?:[^]*?<!doctype[^>]*>)?/i.exec(
      start.split(/<(?:html|head|body|script)\b/i, 1)[0] ?? '',
    ) ?? []
  return {
    at: before.length,
    text: `<script>${STORAGE}${endedAt === undefined ? '' : dateScript(endedAt)}</script>`,
  }
}

function dateScript(endedAt: string): string {
  return `
addEventListener('DOMContentLoaded', () => document.body.append(Object.assign(document.createElement('button'), {
  textContent: 'Result of ' + new Date(${Date.parse(endedAt)}).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' }),
  title: 'Hide the date', style: '${DATE_STYLE}', onclick() { this.remove() } })))`
}
