import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { TEST_CACHE } from '../fixtures/cache.ts'
import { needs } from '../fixtures/needs.ts'

const PYTHON = join(TEST_CACHE, 'ides/jupyter/venv/bin/python3')
const PACKAGES = join(import.meta.dirname, '../../src/ides/jupyter')

/** Copies a file that only its owner and one other user may read, as Jupyter does, and prints the modes of the copies. */
const COPY = `
import os, shutil, struct
from types import SimpleNamespace
from atelier_jupyter.shared_folders import share_files

def replace(owner, name, new):
    old = getattr(owner, name)
    setattr(owner, name, lambda *args, **options: new(lambda: old(*args, **options), *args, **options))

share_files(SimpleNamespace(replace=replace, after_start=lambda _: None), None)
open("original", "w").close()
entries = [(1, 6, -1), (2, 6, 4711), (4, 0, -1), (16, 6, -1), (32, 0, -1)]
os.setxattr("original", "system.posix_acl_access", struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries))
print(*(oct(os.stat(shutil.copy2("original", to)).st_mode & 0o777) for to in ("copy", "plain/copy")))`

t.test("Jupyter's copy to a file system without ACLs is private", needs('mounts'), async (t) => {
  const cwd = t.testdir({ plain: {} })
  const script = 'mount -t ramfs -o mode=755 ramfs plain && exec "$@"'
  const words = ['--mount', 'sh', '-c', script, 'sh', PYTHON, '-B', '-c', COPY]
  const { stdout } = await execa('unshare', words, { cwd, env: { PYTHONPATH: PACKAGES } })
  t.equal(stdout, '0o660 0o600')
})
