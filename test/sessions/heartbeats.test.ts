import t from 'tap'
import type { JobUsage } from '../../src/launcher/service/job.ts'
import { Heartbeats } from '../../src/sessions/external/heartbeats.ts'
import { SessionAgents } from '../../src/sessions/external/session-agents.ts'
import type { Session } from '../../src/sessions/session.ts'
import { session } from '../fixtures/sessions/session.ts'
import { startAgent } from '../launcher/agent/fixtures/running-agent.ts'
import { strictly } from '../fixtures/strictly.ts'

t.test('the agent of a session measures it, and its silence says that it has ended', async (t) => {
  const agent = startAgent(t, ['sleep', '1000'])
  const location = { kind: 'address', ...(await agent.address()) } as const
  const open = session({ state: 'Active', cluster: 'hpc', jobId: 'hpc:1', location })
  const sessions: Session[] = [
    open,
    session({ ...open, id: 'elsewhere', node: 'node-2' }),
    session({ ...open, id: 'ended', state: 'Stopped' }),
    session({ id: 'local', state: 'Active', location: { kind: 'socket', path: '/run/s' } }),
  ]
  const measured: JobUsage[] = []
  const news: string[] = []
  const beats = new Heartbeats({
    node: 'node-1',
    sessionCache: { all: () => sessions },
    agents: new SessionAgents({ keyOf: () => agent.key }),
    usage: { take: (usage) => void measured.push(usage) },
    news: ({ id }) => void news.push(id),
  })
  const { signal } = new AbortController()
  await beats.run(signal)
  t.match(measured, strictly([{ id: 'hpc:1', cpuSeconds: Number, residentBytes: Number }]))
  t.match(beats.of(open), { answer: 'answers' })
  t.strictSame(news, [], 'that it lives is no news')
  agent.process.kill('SIGTERM')
  await agent.ended
  await beats.run(signal)
  const first = beats.of(open)
  t.match(first, { answer: 'refused' })
  t.strictSame(news, [open.id])
  await beats.run(signal)
  t.equal(beats.of(open)?.since, first?.since, 'it knows since when')
  t.equal(measured.length, 1)
})
