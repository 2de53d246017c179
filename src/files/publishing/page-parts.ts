// Finds the files that a page or a notebook needs beside it.
import { lstat, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Parser } from 'htmlparser2'
import { type Notebook, objectOf, outputsOf, textOf } from '../../system/formats/notebook-json.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { isHidden, reading, type Rule, type Selection } from './selection.ts'

/** Longer texts are copied without a search for their parts. */
export const MAX_TEXT_BYTES = 200 * 1024 * 1024

const LOADING_ATTRIBUTES = ['src', 'data', 'poster', 'data-src', 'data-background-image']
const CSS_ADDRESS = /url\(\s*['"]?([^'")\s]{1,1000})|@import\s+['"]([^'"]{1,1000})/g
const MARKDOWN_PICTURE = /!\[[^\]\n]{0,1000}\]\(\s*(?:<([^>\n]{1,1000})>|([^)\s]{1,1000}))/g
const SCRIPT_ADDRESS =
  /\b(?:fetch|import|d3\.[a-z]{3,4})\(\s{0,20}['"`]([^'"`\n]{1,300})['"`]|\b(?:from|import)\s{0,20}['"](\.\.?\/[^'"\n]{1,300})['"]/g
/** Quarto, R Markdown and htmlwidgets keep there what the scripts of a page load later. */
const PARTS_FOLDER = /^(?:[^/]+\/)*?[^/]+_files(?=\/)/

/** The addresses in a text: those that the browser loads with it, and those of its links. */
interface Addresses {
  readonly loaded: readonly string[]
  readonly linked: readonly string[]
  /** Those that its scripts seem to load. Libraries name many that do not exist. */
  readonly scripted?: readonly string[]
}

export const withoutHidden: Rule = async (path) => (isHidden(path) ? 'skip' : 'copy')

export function findHtmlAddresses(html: string): Addresses {
  const [loaded, linked, scripted]: [string[], string[], string[]] = [[], [], []]
  let tag = ''
  const parser = new Parser({
    onopentag(name, attributes) {
      tag = name
      const { href, srcset = '', style = '' } = attributes
      if (href !== undefined) (name === 'link' || name === 'image' ? loaded : linked).push(href)
      loaded.push(...LOADING_ATTRIBUTES.flatMap((each) => attributes[each] ?? []))
      if (!srcset.includes('data:'))
        loaded.push(...srcset.split(',').map((each) => each.trim().split(' ')[0] ?? ''))
      loaded.push(...findAll(CSS_ADDRESS, style))
    },
    ontext(text) {
      if (tag === 'style') loaded.push(...findAll(CSS_ADDRESS, text))
      if (tag === 'script') scripted.push(...findAll(SCRIPT_ADDRESS, text))
    },
    onclosetag: () => void (tag = ''),
  })
  parser.end(html)
  return { loaded, linked, scripted }
}

export function findNotebookAddresses({ cells }: Notebook): Addresses {
  const markdown = cells.flatMap((cell) =>
    cell['cell_type'] === 'markdown' ? textOf(cell['source']) : [],
  )
  const outputs = cells.flatMap(outputsOf).map(({ data }) => textOf(objectOf(data)['text/html']))
  const found = [...markdown, ...outputs].map(findHtmlAddresses)
  return {
    loaded: [
      ...found.flatMap(({ loaded }) => loaded),
      ...markdown.flatMap((text) => findAll(MARKDOWN_PICTURE, text)),
    ],
    linked: found.flatMap(({ linked }) => linked),
  }
}

/** Adds what the selected file at `path` loads, and so on. The target of a link may be private, so it is only noted. */
export async function addParts(
  selection: Selection,
  path: string,
  given?: Addresses,
): Promise<void> {
  const { loaded, linked, scripted = [] } = given ?? (await addressesOf(selection, path))
  const toPaths = (addresses: readonly string[]) =>
    new Set(addresses.flatMap((address) => toPath(dirname(path), address) ?? []))
  const parts = toPaths(loaded)
  // A script imports relative to itself, but fetches relative to its page.
  for (const part of [
    ...toPaths(scripted),
    ...scripted.flatMap((address) => toPath('.', address) ?? []),
  ])
    if ((await lstat(join(selection.top, part)).catch(() => undefined))?.isDirectory() === false)
      parts.add(part)
  for (const part of parts) {
    if (selection.has(part)) continue
    if (isHidden(part)) selection.leaveOut(part)
    else if (await selection.addFile(part)) {
      const folder = PARTS_FOLDER.exec(part)?.[0]
      const isFolder =
        folder !== undefined && (await lstat(join(selection.top, folder))).isDirectory()
      await (isFolder ? selection.addFolder(folder, withoutHidden) : addParts(selection, part))
    }
  }
  for (const target of toPaths(linked)) if (!selection.has(target)) selection.leaveOut(target)
}

async function addressesOf(selection: Selection, path: string): Promise<Addresses> {
  const { origin, size = 0 } = selection.files.find((file) => file.path === path) ?? {}
  const kind = /\.(css|m?js|html?)$/i.exec(path)?.[1]?.toLowerCase()
  const none = { loaded: [], linked: [] }
  if (origin === undefined || size > MAX_TEXT_BYTES || kind === undefined) return none
  const text = await reading(origin.path, () => readFile(origin.path, 'utf8'))
  if (kind === 'css') return { ...none, loaded: findAll(CSS_ADDRESS, text) }
  return kind.endsWith('js')
    ? { ...none, scripted: findAll(SCRIPT_ADDRESS, text) }
    : findHtmlAddresses(text)
}

/** Returns the path that an address names from a folder; undefined unless it is relative. */
function toPath(folder: string, address: string): string | undefined {
  if (address.length > 1000) return undefined
  const [path = ''] = address.trim().split(/[?#]/, 1)
  if (/^(?:$|\/|[a-z][a-z\d+.-]*:)/i.test(path)) return undefined
  return join(folder, tryOr(() => decodeURIComponent(path), path).replaceAll('\0', ''))
}

function findAll(pattern: RegExp, text: string): readonly string[] {
  return [...text.matchAll(pattern)].map(([, first, second]) => first ?? second ?? '')
}
