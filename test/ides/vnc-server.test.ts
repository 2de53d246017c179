import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { programText } from '../../src/system/program-text.ts'

const SCRIPT = programText(new URL('../../src/ides/desktop/vnc-server.sh', import.meta.url))

t.test('an Xvnc gets the options of its kind, and must have unix sockets', async (t) => {
  const PATH = t.testdir()
  const find = (help: string) => {
    writeFileSync(join(PATH, 'Xvnc'), `#!/bin/sh\necho ${help} >&2; exit 1`, { mode: 0o755 })
    const script = `${SCRIPT}\natelier_find_vnc && echo "\${ATELIER_VNC[*]}"`
    return spawnSync('/bin/bash', ['--norc', '-c', script], { env: { PATH }, encoding: 'utf8' })
      .stdout
  }
  t.match(find('rfbunixpath MaxCutText'), `${PATH}/Xvnc -rfbport -1`)
  t.match(find('-rfbunixpath -maxclipboard'), `${PATH}/Xvnc -noprimarysync`)
  t.notMatch(find('-maxclipboard'), PATH)
})
