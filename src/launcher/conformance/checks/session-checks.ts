import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { findAgent } from '../../agent/agent-client.ts'
import { AGENT_TAG, isFinalStatus } from '../../service/job.ts'
import { REQUEST } from '../../service/protocol.ts'
import { jobsResponse, networkResponse } from '../responses.ts'
import type { Check, CheckDeps } from '../check.ts'
import { LONG } from '../jobs.ts'
import { parseResponse } from '../message.ts'
import { wholeOutput } from '../streams.ts'
import { CheckFailure, expect, NotSupported } from '../verdict.ts'

/** The time for one search for the agent, and the pause before the next one, in ms. */
const FIND_MS = 2000
const PAUSE_MS = 200
/** A text with the special characters of our scripts. It is larger than a session needs, because jobs travel as text. */
const TEXT = `# it's "quoted" $(exit 1)\n`.repeat(2500)
/** Fails unless a variable and the argument have this text. It also fails if a shell has parsed it before. */
const SCRIPT = `[ "$ATELIER_TEXT" = "$0" ] && [ \${#0} = ${TEXT.length} ] ||
{ echo 'The plugin has changed a long argument or variable.' >&2; exit 1; }
${LONG}`

/** The name of the check that runs a session. */
export const SESSION_CHECK = 'session'

/** Checks whether a plugin can run sessions. A plugin that cannot may still follow the protocol, so it never fails. */
export const sessionChecks: readonly Check[] = [
  {
    name: SESSION_CHECK,
    behaviour: 'runs the session agent where this server can connect to it',
    says: 'A session is a job with `exe`, `args`, `environment` and `tags`, at the addresses of response 7.',
    async run(deps) {
      try {
        await runSession(deps)
      } catch (error) {
        throw error instanceof CheckFailure ? new NotSupported(error.message) : error
      }
    },
  },
]

/** Does what a node does with a session: submits it, finds it by its tag, connects to it and stops it. */
async function runSession(deps: CheckDeps): Promise<void> {
  const { bench, jobs } = deps
  const key = randomBytes(32)
  const tag = `session:${bench.mark}`
  const { id } = await jobs.submit('', {
    exe: bench.paths.node,
    args: [`${bench.paths.installation}/dist/src/agent.js`, '--', '/bin/sh', '-c', SCRIPT, TEXT],
    environment: [
      { name: 'ATELIER_AGENT_KEY', value: key.toString('hex') },
      { name: 'ATELIER_TEXT', value: TEXT },
    ],
    tags: [bench.mark, tag, AGENT_TAG],
  })
  const answer = await jobs.request(REQUEST.get, '*', { tags: [tag] })
  const listed = parseResponse(answer, jobsResponse, 'a list of jobs').jobs.find(
    (job) => job.id === id,
  )
  expect(
    listed?.tags?.includes(tag) === true,
    'The plugin does not list jobs with their tags, by which Atelier finds its sessions.',
  )
  await untilAgentAnswers(deps, id, key)
  await jobs.control(id, 'stop')
  await jobs.final(id)
}

async function untilAgentAnswers(deps: CheckDeps, id: string, key: Buffer): Promise<void> {
  const { bench, jobs } = deps
  let deadline = performance.now() + bench.timeout
  let hosts: readonly string[] = []
  while (performance.now() < deadline) {
    const { status } = await jobs.get(id)
    if (isFinalStatus(status)) throw new CheckFailure(await whyEnded(deps, id))
    if (status === 'Running') {
      if (hosts.length === 0) deadline = performance.now() + bench.timeout
      const answer = await jobs.request(REQUEST.network, id)
      const { host, ipAddresses } = parseResponse(answer, networkResponse, 'the addresses of a job')
      hosts = ipAddresses.length > 0 ? ipAddresses : [host]
      if (typeof (await findAgent(hosts, key, FIND_MS)) === 'object') return
    }
    await delay(PAUSE_MS)
  }
  expect(hosts.length > 0, `The job of a session did not start within ${bench.timeout / 1000} s.`)
  throw new CheckFailure(
    `This server cannot connect to the session agent at ${hosts.join(', ')}. The plugin must report an address of the job's host, and firewalls must allow the TCP ports 20000 to 29999.`,
  )
}

async function whyEnded(deps: CheckDeps, id: string): Promise<string> {
  const { node, installation } = deps.bench.paths
  const { status, statusMessage = '' } = await deps.jobs.get(id)
  const output = await wholeOutput(deps, id, 2).catch(() => '')
  const said = output.trim().slice(-300) || statusMessage || status
  return `The session agent ended at once: “${said}” The job needs its arguments and environment unchanged, Node at ${node} and Atelier at ${installation}. Name other paths with --node-path and --installation-path.`
}
