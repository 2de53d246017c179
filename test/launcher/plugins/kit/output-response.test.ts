import { PassThrough } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import t from 'tap'
import { ResponseWriter } from '../../../../src/launcher/plugins/kit/responses.ts'
import { OutputResponse } from '../../../../src/launcher/plugins/kit/output-response.ts'

for (const [event, cause] of Object.entries<(response: OutputResponse) => void>({
  'the Launcher has caught up': (answer) => answer.acknowledge(32),
  'the stream is closed': (answer) => answer.close(),
})) {
  t.test(`both outputs of a job stop waiting when ${event}`, async (t) => {
    const answers = new ResponseWriter({ output: new PassThrough().resume() })
    const answer = new OutputResponse({ responses: answers, requestId: 1, isPaced: true })
    for (let count = 0; count < 32; count++) await answer.send('stdout', 'line\n')
    const done: string[] = []
    for (const type of ['stdout', 'stderr'] as const) {
      void answer.send(type, 'more\n').then(() => done.push(type))
    }
    await turn()
    t.strictSame(done, [])
    cause(answer)
    await turn()
    t.strictSame(done, ['stdout', 'stderr'])
  })
}
