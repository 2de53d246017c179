import t from 'tap'
import type { VersionView } from '../../../src/environments/language-version.ts'
import { environmentOf } from '../../../src/web/new-session/offered-versions.ts'

const version = (id: string, folders?: readonly string[]): VersionView => ({
  id,
  language: 'python',
  version: '3.12',
  label: id,
  kernel: true,
  ...(folders && { folders }),
})

t.test('the dialog begins with the environment that the folder remembers', async (t) => {
  const versions = [version('plain'), version('maps', ['/srv/maps', '/srv/more'])]
  t.equal(environmentOf('/srv/more', versions), 'maps')
  t.equal(environmentOf('', versions), '')
  t.equal(environmentOf('/srv', versions), '')
})
