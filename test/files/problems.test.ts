import { geteuid } from 'node:process'
import t from 'tap'
import { FileBin } from '../../src/files/bin.ts'
import { forEachPath } from '../../src/files/each-path.ts'
import { createFolder } from '../../src/files/changes.ts'
import { openContent } from '../../src/files/file-content.ts'
import { FolderListing } from '../../src/files/folder-listing.ts'
import { problemWith } from '../../src/files/problems.ts'
import { systemError, TestHome } from './fixtures.ts'

t.test('a message says what was tried, with which path, and why it failed', async (t) => {
  const stale = Object.assign(systemError('Unknown system error -116'), { errno: -116 })
  const cases: [error: Error, code: string, message: string][] = [
    [systemError('EACCES'), 'FILE_CLOSED', 'You are not allowed to remove /a.'],
    [systemError('EPERM'), 'FILE_CLOSED', 'You are not allowed to remove /a.'],
    [systemError('EIO'), 'FILE_CLOSED', 'Cannot remove /a: i/o error (EIO).'],
    [systemError('EMFILE'), 'FILE_CLOSED', 'Cannot remove /a: too many open files (EMFILE).'],
    [stale, 'FILE_CLOSED', 'Cannot remove /a: stale file handle (ESTALE).'],
    [new Error('aborted'), 'FILE_CLOSED', 'Cannot remove /a: aborted.'],
    [
      systemError('ENOTEMPTY'),
      'FILE_EXISTS',
      'Cannot remove /a: a folder is not empty. A program may be writing to it.',
    ],
    [
      systemError('EINVAL'),
      'BAD_REQUEST',
      'Cannot remove /a: the file system does not support this name or operation.',
    ],
  ]
  for (const [error, code, message] of cases) {
    t.strictSame(problemWith('/a', 'remove', error).toJSON(), { error: { code, message } })
  }
})

t.test('a refusal names the operation that lacks the permission', async (t) => {
  const home = new TestHome(t, { kept: '1' })
  for (const operation of ['mkdir', 'open', 'unlink'] as const)
    home.fail(operation, /^(kept|new)$/, 'EACCES')
  const refused = (words: string) => ({
    code: 'FILE_CLOSED',
    message: `You are not allowed to ${words}.`,
  })
  await t.rejects(openContent({ path: home.at('kept') }), refused(`read ${home.at('kept')}`))
  await t.rejects(
    createFolder({ folder: home.path, name: 'new' }),
    refused(`create ${home.at('new')}`),
  )
  const bin = new FileBin({ home: home.path, dataHome: home.at('.local'), uid: geteuid?.() ?? 0 })
  t.strictSame(home.outcomes(await bin.remove({ paths: [home.at('kept')], forGood: true })), [
    'FILE_CLOSED: You are not allowed to remove kept.',
  ])
})

t.test('an unexpected error with one of several files names that file', async (t) => {
  const [result] = await forEachPath(['/data/a'], 'copy', () =>
    Promise.reject(systemError('EACCES')),
  )
  t.equal(result?.problem, 'You are not allowed to copy /data/a.')
})

t.test('a folder that cannot be read is not reported as missing', async (t) => {
  const home = new TestHome(t, { 'broken/a': '1', loop: '-> loop' })
  home.fail('stat', /^broken$/, 'EIO')
  const listing = new FolderListing({ home: home.path })
  const cases = {
    broken: /^Cannot open \S+broken: i\/o error/,
    loop: /lead in a circle/,
    none: /none does not exist/,
  }
  for (const [name, message] of Object.entries(cases)) {
    const query = {
      path: home.at(name),
      offset: 0,
      limit: 1,
      sort: 'name',
      descending: false,
      hidden: false,
      filter: '',
    } as const
    await t.rejects(listing.list(query), { code: 'FOLDER_NOT_FOUND', message })
  }
})
