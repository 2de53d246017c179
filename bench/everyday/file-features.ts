import { equal, ok } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { Moved } from '../../src/files/protocol.ts'
import type { Feature, Way } from './feature.ts'
import type { Inputs } from './inputs.ts'
import type { Site } from './site.ts'
import type { User } from './user.ts'

/** The API takes this many paths or small files in one request. */
const AT_ONCE = 1000
const MB = 1_000_000

/** Returns a new user with small files in the folder `from`. */
async function withFiles(site: Site, inputs: Inputs, count: number, options?: { isFlat: boolean }) {
  const user = await site.newUser()
  const [from, to] = [join(user.home, 'from'), join(user.home, 'to')]
  const paths = inputs.write(from, inputs.names(count, options))
  await user.own()
  return { user, from, to, paths, emptyTarget: () => user.shell('rm -rf to; mkdir to; sync -f .') }
}

function inParts<T>(items: readonly T[]): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(items.length / AT_ONCE) }, (_, n) =>
    items.slice(n * AT_ONCE, (n + 1) * AT_ONCE),
  )
}

function changeFiles(user: User, operation: string, paths: readonly string[], more = {}): Way {
  return {
    async run() {
      for (const part of inParts(paths)) {
        const { items } = await user.call<{ items: Moved[] }>('POST', `/files/${operation}`, {
          paths: part,
          ...more,
        })
        equal(
          items.find(({ problem }) => problem !== null),
          undefined,
        )
      }
    },
  }
}

async function openFolder(user: User, path: string): Promise<void> {
  await (
    await user.open(`/files?path=${path}`)
  )
    .getByRole('button', { name: 'Upload', disabled: false })
    .first()
    .waitFor()
}

async function selectAll(user: User, folder: string): Promise<void> {
  await openFolder(user, folder)
  await user.page.getByLabel('Select all').click()
  await user.page.getByText(/^[\d,]+ selected/).waitFor()
}

/** Moves the selected files into the folder `to` of the home. Only the last click is timed. */
function relocateOnPage(user: User, from: string, verb: 'Move' | 'Copy'): Way {
  return {
    async before() {
      await selectAll(user, from)
      await user.page.getByRole('button', { name: `${verb}…` }).click()
      const dialog = user.page.getByRole('dialog')
      await dialog.getByRole('button', { name: `${verb} here` }).waitFor()
      await dialog.getByRole('combobox').press('Backspace')
      await dialog.getByRole('option', { name: /^to\b/ }).click()
      await dialog.getByText('No folders here').waitFor()
    },
    async run() {
      await user.page.getByRole('button', { name: `${verb} here` }).click()
      await user.page
        .getByText(/^(?:Moved|Copied) /)
        .first()
        .waitFor()
    },
  }
}

export const FILE_FEATURES: readonly Feature[] = [
  {
    name: 'zip',
    size: 2000,
    unit: 'files',
    plainTool: 'zip -1',
    targets: { API: 2 },
    async prepare(site, inputs, size) {
      const { user, from } = await withFiles(site, inputs, size)
      return {
        plain: { run: () => user.run('zip', '-1qr', '-', 'from') },
        API: { run: async () => ok((await user.curl(`/files/archive?path=${from}`)) > size * 300) },
      }
    },
  },
  {
    name: 'copy',
    size: 2000,
    unit: 'files',
    plainTool: 'cp -a',
    targets: { API: 2 },
    async prepare(site, inputs, size) {
      const { user, from, to, emptyTarget } = await withFiles(site, inputs, size)
      return {
        reset: emptyTarget,
        plain: { run: () => user.run('cp', '-a', 'from', 'to') },
        API: changeFiles(user, 'copy', [from], { folder: to }),
        page: relocateOnPage(user, from, 'Copy'),
        check: () => user.requireFiles('to', size),
      }
    },
  },
  ...(['move', 'remove'] as const).map((name): Feature => ({
    name,
    size: 200,
    unit: 'files',
    plainTool: 'mv',
    targets: { API: 5 },
    async prepare(site, inputs, size) {
      const { user, from, to, paths } = await withFiles(site, inputs, size, { isFlat: true })
      await user.shell('mv from original')
      const removeOnPage: Way = {
        before: () => selectAll(user, from),
        async run() {
          await user.page.getByRole('button', { name: 'Remove', exact: true }).click()
          await user.page.getByText('are in the bin').waitFor()
        },
      }
      return {
        reset: () =>
          user.shell('rm -rf from to .local/share/Trash; mkdir to; cp -a original from; sync -f .'),
        plain: { run: () => user.run('mv', ...paths, to) },
        API: changeFiles(user, name, paths, name === 'move' ? { folder: to } : {}),
        page: name === 'move' ? relocateOnPage(user, from, 'Move') : removeOnPage,
        check: () => user.requireFiles('from', 0),
      }
    },
  })),
  {
    name: 'upload',
    size: 200,
    unit: 'files',
    plainTool: 'tar',
    targets: { page: 12 },
    async prepare(site, inputs, size) {
      const { user, from, to, paths, emptyTarget } = await withFiles(site, inputs, size)
      const packs = inParts(paths).map((part, index) => {
        const contents = part.map((path) => readFileSync(path))
        const files = part.map((path, n) => ({
          name: relative(from, path),
          size: contents[n]?.length,
        }))
        writeFileSync(
          join(user.home, `pack-${index}`),
          Buffer.concat([Buffer.from(`${JSON.stringify({ files })}\n`), ...contents]),
        )
        return `pack-${index}`
      })
      return {
        reset: emptyTarget,
        plain: { run: () => user.shell('tar c from | tar x -C to') },
        API: {
          async run() {
            for (const pack of packs)
              await user.curl(
                `/files/uploads?folder=${to}`,
                '-X',
                'POST',
                '-H',
                'expect:',
                '-T',
                pack,
              )
          },
        },
        page: {
          before: () => openFolder(user, to),
          async run() {
            await user.page.getByLabel('Folder to upload').setInputFiles(from)
            await user.page.getByText(/^Uploaded /).waitFor()
          },
        },
        check: () => user.requireFiles('to', size),
      }
    },
  },
  ...(['upload-large', 'download'] as const).map((name): Feature => ({
    name,
    size: 50,
    unit: 'MB',
    plainTool: name === 'download' ? 'cat' : 'dd conv=fdatasync',
    async prepare(site, inputs, size) {
      const user = await site.newUser()
      writeFileSync(join(user.home, 'large'), Buffer.alloc(size * MB, inputs.lines(1000)))
      await user.own()
      const path = `/files/uploads/${inputs.word().padEnd(8, '0')}?folder=${user.home}&name=copy&size=${size * MB}&offset=0`
      if (name === 'download')
        return {
          plain: { run: () => user.run('cat', 'large') },
          API: {
            run: async () =>
              equal(await user.curl(`/files/content?path=${user.home}/large`), size * MB),
          },
        }
      return {
        reset: () => user.shell('rm -f copy; sync -f .'),
        plain: { run: () => user.run('dd', 'if=large', 'of=copy', 'bs=1M', 'conv=fdatasync') },
        API: { run: () => user.curl(path, '-H', 'expect:', '-T', 'large') },
        check: () => user.run('cmp', 'large', 'copy'),
      }
    },
  })),
  {
    name: 'list-folder',
    size: 2000,
    unit: 'files',
    plainTool: 'ls -l',
    async prepare(site, inputs, size) {
      const { user, from } = await withFiles(site, inputs, size, { isFlat: true })
      let added = 0
      return {
        // The file server keeps the listing of an unchanged folder.
        reset: () => user.shell(`touch from/${++added}.csv`),
        plain: { run: () => user.run('ls', '-l', 'from') },
        API: { run: () => user.curl(`/files?path=${from}&sort=size`) },
        page: {
          run: async () =>
            (await user.open(`/files?path=${from}`))
              .getByText(/\.csv$/)
              .first()
              .waitFor(),
        },
      }
    },
  },
  {
    name: 'notebook',
    size: 36,
    unit: 'tables',
    plainTool: 'the page for 3 tables',
    targets: { page: 1.5 },
    async prepare(site, inputs, size) {
      const user = await site.newUser()
      const table = () =>
        `<table>${inputs.lines(60).replaceAll(/.+/g, (line) => `<tr>${`<td>${line.slice(-7)}</td>`.repeat(10)}</tr>`)}</table>`
      const view = (count: number): Way => {
        const path = join(user.home, `${count}.ipynb`)
        const cells = Array.from({ length: count }, () => ({
          cell_type: 'code',
          source: 'table',
          outputs: [{ output_type: 'display_data', data: { 'text/html': table() } }],
        }))
        writeFileSync(path, JSON.stringify({ nbformat: 4, cells }))
        return {
          run: async () =>
            (await user.open(`/files/view?path=${path}`)).locator('main td').first().waitFor(),
        }
      }
      return { plain: view(3), page: view(size) }
    },
  },
  {
    name: 'publish',
    size: 200,
    unit: 'files',
    plainTool: 'cp -a and sync',
    async prepare(site, inputs, size) {
      const { user, from, emptyTarget } = await withFiles(site, inputs, size)
      await user.shell('echo site >from/index.html')
      return {
        reset: emptyTarget,
        plain: { run: () => user.shell('cp -a from to; sync -f .') },
        API: { run: () => user.call('POST', '/publications', { path: from }) },
        command: { run: () => user.command('publish', 'from') },
      }
    },
  },
]
