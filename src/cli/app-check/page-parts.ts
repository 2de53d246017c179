import { Parser } from 'htmlparser2'

/** What a page refers to. */
export interface PageParts {
  /** Its scripts and style sheets. */
  readonly files: readonly URL[]
  readonly links: readonly URL[]
  /** The addresses that its inline scripts name as the root of the app. */
  readonly roots: readonly URL[]
}

const LOADED = /\b(?:stylesheet|modulepreload)\b/i
const ROOT = /\b(?:root|base)(?:_?(?:url|path))?["']?\s*[:=]\s*["'](https?:[^"']+)/gi

/** Text in the page of a framework, and the path of its WebSocket, which only running its scripts would show. */
const WEBSOCKETS: readonly (readonly [sign: RegExp, path: string])[] = [
  [/<title>Streamlit</, '_stcore/stream'],
  [/\/shiny(?:\.min)?\.js"/, 'websocket/'],
  [/<marimo-/, 'ws?session_id=s_check&file=__new__check'],
  [/id="jupyter-config-data"/, 'api/events/subscribe'],
  [/<title>ttyd\b/, 'ws'],
  [/"\.atelier\/page\.js"/, '.atelier/screen'],
]

/** Returns the addresses in the page at `url`, each once and without a fragment. */
export function pageParts(html: string, url: URL): PageParts {
  const files: string[] = []
  const links: string[] = []
  let base: string | undefined
  new Parser({
    onopentag(name, { src, href, rel = '' }) {
      if (name === 'script' && src) files.push(src)
      if (!href) return
      if (name === 'base') base ??= URL.parse(href, url.href)?.href
      if (name === 'link' && LOADED.test(rel)) files.push(href)
      if (name === 'a') links.push(href)
    },
  }).end(html)
  const resolved = (texts: readonly string[]) =>
    [...new Set(texts.map((text) => text.replace(/#.*/s, '')))].flatMap(
      (text) => URL.parse(text, base ?? url.href) ?? [],
    )
  const roots = [...html.matchAll(ROOT)].map(([, root = '']) => root)
  return { files: resolved(files), links: resolved(links), roots: resolved(roots) }
}

/** Returns the path of the WebSocket in the app of this page, if its framework is known. */
export function findWebSocketPath(html: string): string | undefined {
  return WEBSOCKETS.find(([sign]) => sign.test(html))?.[1]
}
