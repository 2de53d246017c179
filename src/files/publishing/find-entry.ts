// Decides what the path that a user publishes stands for.
import { glob, readFile, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { AtelierError } from '../../errors.ts'
import type { Framework } from '../../ides/apps/published/published-run.ts'
import { detectFramework } from '../../publications/apps/detect-framework.ts'
import { reading } from './selection.ts'

const APP_FILES = ['app.R', 'app.r', 'server.R', 'app.py', 'streamlit_app.py']
const SHOWN_FILE =
  /\.(?:pdf|csv|tsv|psv|tab|xlsx|xlsm|parquet|pq|png|jpe?g|gif|svg|webp|docx|pptx|odt|rtf|epub|md)$/i
const MAX_APP_FILE_BYTES = 10 * 1024 * 1024

/** `site` is a whole folder of pages, and `page` one page with its parts. */
export interface Entry {
  readonly kind: 'site' | 'page' | 'notebook' | 'file' | 'app'
  readonly folder: string
  readonly name: string
  readonly framework?: Framework
}

/** Throws BAD_REQUEST if the path is nothing that can be published. */
export async function findEntry(path: string, framework: Framework | undefined): Promise<Entry> {
  const stats = await reading(path, () => stat(path))
  if (stats.isDirectory()) return findInFolder(path, framework)
  if (!stats.isFile()) refuse(`${path} is a device, pipe or socket.`)
  const [folder, name] = [dirname(path), basename(path)]
  if (framework !== undefined) return { kind: 'app', folder, name, framework }
  if (/\.html?$/i.test(name)) return { kind: 'page', folder, name }
  if (/\.ipynb$/i.test(name)) return { kind: 'notebook', folder, name }
  if (SHOWN_FILE.test(name)) return { kind: 'file', folder, name }
  if (/\.[qr]md$/i.test(name)) return findEntry(await findRendered(path, stats.mtimeMs), undefined)
  if (!/\.(?:py|r)$/i.test(name))
    refuse(
      `${name} cannot be published. Publish HTML, a notebook, a PDF, a table, a picture or an app.`,
    )
  const text =
    stats.size > MAX_APP_FILE_BYTES ? '' : await reading(path, () => readFile(path, 'utf8'))
  const detected = detectFramework(name, text)
  if (detected !== undefined) return { kind: 'app', folder, name, framework: detected }
  return refuse(
    `${name} is no app of Shiny, Streamlit, Dash, Panel or Gradio. Name its framework or its command. To show what a script has done, publish its job.`,
  )
}

async function findInFolder(folder: string, framework: Framework | undefined): Promise<Entry> {
  if (framework === 'command') return { kind: 'app', folder, name: '.', framework }
  for (const name of APP_FILES)
    if (await exists(join(folder, name))) return findEntry(join(folder, name), framework)
  if (framework !== undefined)
    refuse(`${folder} has no app.py and no app.R. Name the file of the app.`)
  // The folder of a Quarto project also has its sources and data.
  const project = await readFile(join(folder, '_quarto.yml'), 'utf8').catch(() => undefined)
  const named = project?.match(/^\s+output-dir:\s*["']?([^"'#\r\n]*[^"'#\s])/m)?.[1]
  const outputs = project === undefined ? ['.'] : named === undefined ? ['_site', '_book'] : [named]
  for (const output of outputs) {
    const site = join(folder, output)
    if (!(await exists(join(site, 'index.html')))) continue
    if (project !== undefined) await refuseStaleSite(folder, site)
    return { kind: 'site', folder: site, name: 'index.html' }
  }
  return refuse(
    project === undefined
      ? `${folder} has no index.html, app.py or app.R. Name the file to publish.`
      : `${folder} has no rendered site. Run "quarto render" there first, or name a single page.`,
  )
}

/** Refuses a Quarto site with a page that is older than its source. */
async function refuseStaleSite(project: string, site: string): Promise<void> {
  for await (const page of glob('**/*.html', { cwd: site })) {
    const sources = ['qmd', 'Rmd', 'ipynb', 'md'].map((ending) => page.replace(/html$/, ending))
    const renderedAt = (await modifiedAt(join(site, page))) ?? Infinity
    for (const source of sources)
      if (((await modifiedAt(join(project, source))) ?? 0) > renderedAt)
        refuse(
          `${source} has changed since it was rendered. Run "quarto render" first. To publish the site as it is, name ${site}.`,
        )
  }
}

async function findRendered(source: string, editedAt: number): Promise<string> {
  const candidates = ['html', 'pdf', 'docx'].map((ending) => source.replace(/\w+$/, ending))
  const times = await Promise.all(candidates.map(modifiedAt))
  const current = candidates.find((_, index) => (times[index] ?? -1) >= editedAt)
  if (current !== undefined) return current
  const name = basename(source)
  if (times.some((time) => time !== undefined))
    refuse(`${name} has changed since it was rendered. Render it again, and then publish it.`)
  const isOfSite = await exists(join(dirname(source), '_quarto.yml'))
  return refuse(
    `${name} has no rendered file beside it. Render it first.${isOfSite ? ` For a whole site, publish the folder ${dirname(source)}.` : ''}`,
  )
}

async function modifiedAt(path: string): Promise<number | undefined> {
  return (await stat(path).catch(() => undefined))?.mtimeMs
}

async function exists(path: string): Promise<boolean> {
  return (await modifiedAt(path)) !== undefined
}

function refuse(message: string): never {
  throw new AtelierError('BAD_REQUEST', message)
}
