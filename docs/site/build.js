// Builds the manual that nodes serve: Eleventy turns the pages into HTML, and Pagefind writes the index for the search.
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import Eleventy from '@11ty/eleventy'
import { slug } from 'github-slugger'
import anchors from 'markdown-it-anchor'
import * as pagefind from 'pagefind'

const CONTENTS = 'docs/README.md'
const CHANGELOG = 'CHANGELOG.md'
/** The page that nodes serve for a wrong address. */
const NOT_FOUND = `# Page not found

This version of the manual has no page at this address. Use the search, or [the contents](README.md).`
/** How much a match counts in the search, by the folder of its page. Most readers are users. */
const WEIGHTS = { users: 8, administrators: 0.3, reference: 0.3 }

/** Writes the manual of this version into the folder `output`. The working directory must be the project's. */
export async function buildManual(output, version) {
  rmSync(output, { recursive: true, force: true })
  const config = (eleventy) => configure(eleventy, version)
  const site = new Eleventy('docs', output, { configPath: false, config })
  site.disableLogger()
  await site.write()
  for (const folder of ['images', 'examples']) {
    cpSync(join('docs', folder), join(output, folder), { recursive: true })
  }
  cpSync('docs/site/manual.css', join(output, 'manual.css'))
  await writeSearch(output).catch((error) => {
    // Pagefind is a compiled program, which some processors cannot run.
    process.stderr.write(`\nThe manual has no search, because Pagefind failed: ${error.message}\n`)
  })
}

function configure(eleventy, version) {
  eleventy.setTemplateFormats(['md'])
  eleventy.setIncludesDirectory('site')
  eleventy.addTemplate(CHANGELOG, readFileSync(CHANGELOG, 'utf8'))
  eleventy.addTemplate('not-found.md', NOT_FOUND, { isUnlisted: true })
  eleventy.addGlobalData('layout', 'page.njk')
  eleventy.addGlobalData('version', version)
  eleventy.addGlobalData('contents', contents())
  eleventy.addGlobalData('eleventyComputed', {
    permalink: ({ page }) => addressOf(sourceOf(page)).replace('/manual', ''),
  })
  // Pages have no variables, and their examples may contain braces.
  eleventy.addGlobalData('templateEngineOverride', 'md')
  eleventy.addPreprocessor('comments', 'md', (_data, text) => text.replaceAll(/^<!--.*-->$/gm, ''))
  // With GitHub's anchors, links work both here and in the sources.
  eleventy.amendLibrary('md', (markdown) =>
    markdown.set({ html: false }).use(anchors, { slugify: (text) => slug(text), tabIndex: false }),
  )
  eleventy.addFilter('headings', (html, level) =>
    [...html.matchAll(new RegExp(`<h${level} id="([^"]*)">(.*?)</h`, 'g'))].map(([, id, text]) => ({
      id,
      text: text.replaceAll(/<[^>]*>/g, ''),
    })),
  )
  eleventy.addFilter('weight', (page) => WEIGHTS[sourceOf(page).split('/')[1]])
  // With an anchor on the title, the search would list each page twice.
  eleventy.addFilter('served', (html, page) =>
    scrollable(withAddresses(html.replace(/<h1 [^>]*>/, '<h1>'), sourceOf(page))),
  )
}

/** Returns the sections of the table of contents, each with its pages. */
function contents() {
  const [, ...sections] = readFileSync(CONTENTS, 'utf8').split(/^## /m)
  return sections.map((text) => ({
    title: text.slice(0, text.indexOf('\n')),
    pages: [...text.matchAll(/^- \[(.*)\]\((.*)\)$/gm)].map(([, title, link]) => ({
      title,
      address: addressOf(join('docs', link)),
    })),
  }))
}

function sourceOf({ inputPath }) {
  return inputPath.endsWith(CHANGELOG) ? CHANGELOG : join(inputPath)
}

/** Returns where nodes serve a file of the project; undefined if they do not. */
function addressOf(file) {
  if (file === CONTENTS) return '/manual/index.html'
  if (file === CHANGELOG) return '/manual/changelog.html'
  if (!file.startsWith('docs/')) return undefined
  return file.replace('docs/', '/manual/').replace(/\.md$/, '.html')
}

/** Turns links to files into addresses. A link to a file that only the sources have becomes plain text. */
function withAddresses(html, source) {
  const resolved = (path) => addressOf(join(dirname(source), path))
  return html
    .replaceAll(/<img src="([^"]*)"/g, (_tag, path) => `<img src="${resolved(path)}"`)
    .replaceAll(/<a href="([^"#:]+)(#[^"]*)?">(.*?)<\/a>/gs, (_link, path, anchor = '', text) => {
      const address = resolved(path)
      return address === undefined ? text : `<a href="${address}${anchor}">${text}</a>`
    })
}

/** Lets the keyboard scroll wide tables and code. */
function scrollable(html) {
  return html.replaceAll(/<(table|pre)>/g, '<$1 tabindex="0">')
}

async function writeSearch(output) {
  const checked = ({ errors, ...result }) => {
    if (errors.length > 0) throw new Error(errors.join(' '))
    return result
  }
  try {
    const { index } = checked(await pagefind.createIndex())
    checked(await index.addDirectory({ path: output }))
    checked(await index.writeFiles({ outputPath: join(output, 'pagefind') }))
  } finally {
    await pagefind.close()
  }
}
