import { execFileSync } from 'node:child_process'
import { chownSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { restoreNullDevice } from '../../../src/launcher/service/images/restore-null-device.ts'
import { needs } from '../../fixtures/needs.ts'
import { silent } from '../../fixtures/silent-log.ts'

t.test('a null device that a user owns and has closed is repaired', needs('mounts'), async (t) => {
  const path = join(t.testdir(), 'null')
  execFileSync('mknod', ['-m', '600', path, 'c', '1', '3'])
  chownSync(path, 4711, 4711)
  restoreNullDevice(silent, path)
  const { uid, gid, mode } = statSync(path)
  t.strictSame([uid, gid, mode & 0o777], [0, 0, 0o666])
})
