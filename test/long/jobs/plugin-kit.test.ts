import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { encodeFrame, FrameDecoder } from '../../../src/launcher/service/frames.ts'
import { clusterInfoRequest } from '../../../src/launcher/service/plugin-requests.ts'
import { API_VERSION, REQUEST, RESPONSE } from '../../../src/launcher/service/protocol.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'
import { PROJECT } from '../../packages/tarball-contents.ts'

/** Uses double quotes, because the test runner rewrites imports in single quotes. */
const PLUGIN = `import { type BatchSystem, Refusal, runBatchPlugin } from "atelier/plugin-kit"
await runBatchPlugin(({ run }): BatchSystem => ({
  name: "Mine",
  idVariable: "MY_JOB",
  submit: async ({ account }) => { throw new Refusal(account.name) },
  list: async (jobs) => jobs.map(({ id, account }) => ({ id, owner: account.uid, status: "Running" })),
  // @ts-expect-error There is no such operation.
  control: async (_job, operation) => void (operation === "restart"),
  describe: async () => ({ queues: [(await run(["echo", "fast"])).stdout] }),
}))
`

t.test('a plugin outside the repository compiles and runs with the kit alone', async (t) => {
  const cwd = shortDirectory(t)
  for (const path of ['package.json', 'dist/src']) {
    cpSync(join(PROJECT, path), join(cwd, 'node_modules/atelier', path), { recursive: true })
  }
  writeFileSync(join(cwd, 'plugin.mts'), PLUGIN)
  const flags = ['--strict', '--module', 'nodenext', '--lib', 'es2023', 'plugin.mts']
  const compiled = await execa(join(PROJECT, 'node_modules/.bin/tsc'), flags, {
    cwd,
    reject: false,
  })
  t.equal(compiled.stdout + compiled.stderr, '')

  const requests = [
    { messageType: REQUEST.bootstrap, version: API_VERSION },
    clusterInfoRequest('*'),
  ]
  const input = Buffer.concat(
    requests.map((each, requestId) => encodeFrame({ ...each, requestId })),
  )
  const args = ['plugin.mjs', `--scratch-path=${cwd}/scratch`, '--thread-pool-size=4']
  const options = { cwd, input, env: { NODE_OPTIONS: '' }, encoding: 'buffer' } as const
  const { stdout } = await execa(process.execPath, args, options)
  const answers = [...new FrameDecoder().decode(Buffer.from(stdout))] as { requestId: number }[]
  const [started, info] = answers.toSorted((a, b) => a.requestId - b.requestId)
  t.match(started, { messageType: RESPONSE.bootstrap })
  t.match(info, strictly({ messageType: RESPONSE.clusterInfo, queues: ['fast'] }))
})
