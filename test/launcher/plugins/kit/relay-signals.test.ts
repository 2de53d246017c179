import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { until } from '../../../fixtures/until.ts'

const FOLDER = new URL('../../../../src/launcher/plugins/kit/start/', import.meta.url)
const JOB = `. ./relay-signals.sh
program() { exec perl -e '$| = 1; $SIG{$_} = sub { print "@_ " } for qw(USR1 USR2); print "ready "; sleep 1 while 1' ; }
atelier_run_with_signals program`

t.test("Slurm's warning reaches the program, although CONT arrives at the same time", async (t) => {
  const job = spawn('bash', ['-c', JOB], { cwd: fileURLToPath(FOLDER), detached: true })
  t.teardown(() => void process.kill(-Number(job.pid), 'SIGKILL'))
  let printed = ''
  job.stdout.on('data', (text) => (printed += String(text)))
  const untilState = (state: string) =>
    until(() => readFileSync(`/proc/${job.pid}/stat`, 'utf8').includes(`) ${state} `))
  await until(() => printed === 'ready ')
  await untilState('S')
  job.kill('SIGSTOP')
  await untilState('T')
  job.kill('SIGUSR1')
  job.kill('SIGCONT')
  await untilState('S')
  job.kill('SIGUSR2')
  await until(() => printed.includes('USR2'))
  t.equal(printed, 'ready USR1 USR2 ')
})
