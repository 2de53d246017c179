import { execFileSync } from 'node:child_process'
import { chmodSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { PrivateDirectories } from '../../../../src/launcher/plugins/local/job-files.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../../fixtures/cache.ts'
import { needs } from '../../../fixtures/needs.ts'

const NOBODY = { uid: 65_534, gid: 65_534 }
const SERVER_GID = 4242

const PREPARE_KERNEL = `import os, socket
from jupyter_client.connect import write_connection_file
write_connection_file(os.path.abspath("kernel.json"), ip="kernel", transport="ipc")
socket.socket(socket.AF_UNIX).bind("ssh.sock")`

t.test(
  "sockets get the server's group after Jupyter has prepared a kernel",
  needs('accounts'),
  async (t) => {
    const root = await dataDirectory(t)
    chmodSync(root, 0o711)
    const directories = new PrivateDirectories({ root })
    directories.create('job', { ...NOBODY, serverGid: SERVER_GID })
    const cwd = directories.path('job')
    const python = join(TEST_CACHE, 'ides/jupyter/venv/bin/python')
    execFileSync(python, ['-c', PREPARE_KERNEL], { ...NOBODY, cwd, env: {} })
    t.equal(statSync(join(cwd, 'ssh.sock')).gid, SERVER_GID)
  },
)
