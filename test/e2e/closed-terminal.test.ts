import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { dataDirectory } from '../fixtures/atelier.ts'
import { placePreparedServer } from '../fixtures/hosts/prepared-server.ts'
import { until } from '../fixtures/until.ts'

t.test('Atelier shuts down when its terminal closes, but SIGHUP alone reloads', async (t) => {
  const directory = await dataDirectory(t)
  await placePreparedServer(join(directory, 'postgres'))
  const script = fileURLToPath(new URL('../../dist/src/main.js', import.meta.url))
  const settings = [`data.directory=${directory}`, 'server.port=0', 'ides.install=false']
  const words = [process.execPath, script, 'start', ...settings.flatMap((each) => ['--set', each])]
  const terminal = spawn('script', ['-qefc', `echo pid=$$=; exec ${words.join(' ')}`, '/dev/null'])
  let output = ''
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
  const start = Number(await until(() => /pid=(\d+)=/.exec(output)?.[1]))
  t.teardown(() => existsSync(`/proc/${start}`) && process.kill(start))
  await until(() => output.includes('Atelier is ready'))
  const postmaster = join(directory, 'postgres/data/postmaster.pid')
  t.ok(existsSync(postmaster))
  process.kill(start, 'SIGHUP')
  await until(() => output.includes('The configuration was reloaded'))

  terminal.kill('SIGKILL')
  await until(() => !existsSync(`/proc/${start}`))
  t.notOk(existsSync(postmaster), 'the database was stopped too')
})
