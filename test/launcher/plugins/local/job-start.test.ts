import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { startValues } from '../../../../src/launcher/plugins/kit/start/start-script.ts'
import { tellLimits } from '../../../../src/launcher/plugins/local/tool-limits.ts'
import { programText, withValues } from '../../../../src/system/program-text.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'

const START = programText(
  new URL('../../../../src/launcher/plugins/kit/start/start.sh', import.meta.url),
)

const shell = (script: string, env: Record<string, string>) =>
  execa('sh', ['-c', script], {
    env: { PATH: '/usr/bin:/bin', ...env },
    extendEnv: false,
    reject: false,
  })

t.test("tools learn a job's limits, unless its user has set their variables", async (t) => {
  const limits = tellLimits({ cpus: 0.5, memoryBytes: 700 * 2 ** 20 })
  const script = `${limits}\nnproc; ulimit -H -m; echo $MC_CORES`
  t.equal((await shell(script, { MC_CORES: '7' })).stdout, '1\n716800\n7')
  t.equal(tellLimits({ cpus: null, memoryBytes: null }), '')
})

t.test('a login that is cut short ends a job, but not a session', async (t) => {
  const HOME = await dataDirectory(t)
  writeFileSync(join(HOME, '.bash_profile'), 'sleep 30\n')
  const program = `${START}\natelier_variables() { :; }; atelier_start /; echo ran`
  const script = withValues(program, startValues({ loginSeconds: 0.5 }))
  const job = { HOME, ATELIER_WORKBENCH_JOB_ID: 'a' }
  const [session, refused, allowed] = await Promise.all(
    [{ HOME }, job, { ...job, ATELIER_ALLOW_FALLBACK: 'yes' }].map((env) => shell(script, env)),
  )
  t.match(session, { stdout: 'ran' })
  t.match(refused, { exitCode: 126, stdout: /^$/, stderr: /took longer .* --allow-fallback/ })
  t.match(allowed, { stdout: 'ran', stderr: /^atelier: Warning: .* took longer/m })
})
