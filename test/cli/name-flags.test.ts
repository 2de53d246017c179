import t from 'tap'
import { fakeApi } from './fixtures/fake-api.ts'
import { runWith } from './fixtures/run.ts'

const CREATE = ['schedule', 'create', '--cron', '@daily', '/a.py']

t.test('an error of the API names flags instead of the fields of the request', async (t) => {
  const cases: [args: string[], message: string, shown: string][] = [
    [['job', 'submit', '/a.py'], 'options.memoryMib: at most 8.', '--memory: at most 8.'],
    [
      ['job', 'submit', '/a.py'],
      'options.cpus: no; options.timeLimitSeconds: no.',
      '--cpus: no; --time: no.',
    ],
    [['job', 'run-again', 'j1'], 'options.gpuType: no.', '--gpus: no.'],
    [CREATE, 'timeZone: unknown.', '--time-zone: unknown.'],
    [CREATE, 'request.notify.documentTo.0: too long.', '--send-to: too long.'],
    [CREATE, 'request.results.keep: too big.', '--keep: too big.'],
    [CREATE, 'request.environment.A: too long.', '--env A: too long.'],
    [CREATE, 'notify.files: Name the files.', '--send-file: Name the files.'],
    [CREATE, 'results: only notebooks have HTML.', 'only notebooks have HTML.'],
    [CREATE, 'script: Line 2 has name: x.', 'script: Line 2 has name: x.'],
  ]
  for (const [args, message, shown] of cases) {
    const { environment } = await fakeApi(t, () => [
      400,
      { error: { code: 'BAD_REQUEST', message } },
    ])
    t.match(
      await runWith(environment, ...args),
      { code: 1, stderr: `atelier: ${shown}\n` },
      message,
    )
  }
})

t.test('an unknown profile names its flag', async (t) => {
  const error = { code: 'PROFILE_UNKNOWN', message: 'No such profile.' }
  const { environment } = await fakeApi(t, () => [409, { error }])
  const { stderr } = await runWith(environment, 'job', 'submit', '/a.py', '--profile', 'x')
  t.equal(stderr, 'atelier: --profile: No such profile.\n')
})
