import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import t, { type Test } from 'tap'
import { jobJson } from '../../../src/api/jobs/job-json.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

const SECRET = 'a'.repeat(43)
const JOB = jobJson(workbenchJob(), {
  usage: () => ({ cpuPercent: null, memoryBytes: null }),
  isReachable: () => true,
})

/** Submits a file to a stand-in for a node, and returns the text in each request. */
async function sentTexts(t: Test, token: string) {
  const texts: (string | undefined)[] = []
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const { textBase64 } = body as { textBase64?: string }
      texts.push(textBase64 && atob(textBase64))
      response.writeHead(201).end(JSON.stringify(JOB))
    })
  }).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const directory = t.testdir({ 'a.sh': 'echo alpha=1' })
  const environment = {
    ATELIER_ADDRESS: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ATELIER_TOKEN: token,
  }
  const outcome = await new TestCli({ environment }).run(
    'job',
    'submit',
    join(directory, 'a.sh'),
    '--id-only',
    '--no-inherit',
  )
  t.strictSame(outcome, { code: 0, stdout: `${JOB.id}\n`, stderr: '' })
  return texts
}

t.test('a session sends the text of a script', async (t) => {
  t.strictSame(await sentTexts(t, `atl_session.s1.1.${SECRET}`), ['echo alpha=1'])
})

t.test('another computer does not send its own file at that path', async (t) => {
  t.strictSame(await sentTexts(t, `atl_${SECRET}`), [undefined])
})
