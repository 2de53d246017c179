import { spawnSync } from 'node:child_process'
import t from 'tap'
import { remoteCommand } from '../../../src/cli/ssh/run-ssh.ts'

t.test("commands and scripts run in the session's folder, or not at all", async (t) => {
  for (const command of [['true;', 'pwd'], []]) {
    const runIn = (folder: string) =>
      spawnSync('/bin/sh', ['-c', remoteCommand(command, false).join(' ')], {
        env: { ATELIER_FOLDER: folder, SHELL: '/bin/sh' },
        input: 'pwd',
        encoding: 'utf8',
      })
    t.has(runIn('/usr'), { status: 0, stdout: '/usr\n' })
    t.has(runIn('/usr/gone'), { status: 255, stdout: '' })
  }
})
