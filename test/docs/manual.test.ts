import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import t from 'tap'
import { linksOf, pages, ROOT } from './fixtures/pages.ts'

const WEB = join(ROOT, 'dist/web')
const CONTENTS = 'docs/README.md'
const manual = pages().filter(({ file }) => file.startsWith('docs/'))

/** Returns whether nodes serve a file at this address, and the file has the anchor. */
function isServed(address: string): boolean {
  const [path = '', anchor] = address.split('#')
  const file = join(WEB, path.replace(/\/$/, '/index.html'))
  if (!existsSync(file)) return false
  return anchor === undefined || readFileSync(file, 'utf8').includes(` id="${anchor}"`)
}

/** Returns the texts in the program and the chart that match a pattern. */
function named(pattern: string): readonly string[] {
  const args = ['-rhoE', pattern, 'src', 'helm']
  return execFileSync('grep', args, { cwd: ROOT, encoding: 'utf8' }).trim().split('\n')
}

t.test('the table of contents lists each page, and no two pages have one name', async (t) => {
  const listed = manual.filter(({ file }) => file === CONTENTS).flatMap(linksOf)
  const files = manual.map(({ file }) => file).filter((file) => file !== CONTENTS)
  t.strictSame(
    files.filter((file) => !listed.some(({ target }) => target === file)),
    [],
  )
  t.equal(new Set(files.map((file) => basename(file))).size, files.length)
})

t.test('each link and picture of the served manual has its target on the node', async (t) => {
  const served = readdirSync(join(WEB, 'manual'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.html'))
    .map((file) => `/manual/${file}`)
  t.equal(
    served.length,
    manual.length + 2,
    'all pages, the changelog, and the page for wrong addresses',
  )
  const addresses = served.flatMap((page) =>
    [...readFileSync(join(WEB, page), 'utf8').matchAll(/<\w+ [^>]*?(?:href|src)="([^"]*)"/g)]
      .map(([, link = '']) => (link.startsWith('#') ? page + link : link))
      .filter((link) => !link.startsWith('https://')),
  )
  t.strictSame(
    [...new Set(addresses)].filter((address) => !isServed(address)),
    [],
  )
})

t.test('pages and messages of the program name existing parts of the manual', async (t) => {
  const addresses = named('/manual/[a-z/-]+[.]html(#[a-z0-9-]+)?')
  const files = named('docs/[a-z/-]+[.]md')
  t.ok(addresses.length > 10 && files.length > 5)
  t.strictSame(
    addresses.filter((address) => !isServed(address)),
    [],
  )
  t.strictSame(
    files.filter((file) => !existsSync(join(ROOT, file))),
    [],
  )
})
