import type { Page } from 'playwright-core'
import { waitingEntry } from '../../src/audit/audit-entry.ts'
import type { AuditEvent } from '../../src/audit/audit-event.ts'
import { chained } from '../../src/audit/chain.ts'
import type { Scene } from './scene-check.ts'

const address = '2001:db8:85a3:8d3:1319:8a2e:370:7348'
const EVENTS: readonly AuditEvent[] = [
  {
    action: 'sign-in.refused',
    address: '192.0.2.7',
    details: { method: 'pam', reason: 'wrong password' },
  },
  { action: 'sign-in.accepted', user: 'bob', actor: 'bob', address, details: { method: 'openid' } },
  {
    action: 'session.started',
    user: 'bob',
    details: { session: 'k3x9zk3qm2v8', ide: 'rstudio', name: '<b>thesis</b>', run: 1 },
  },
  {
    action: 'file.downloaded',
    user: 'bob',
    actor: 'bob',
    address,
    details: { path: `/home/bob/${'long-name-'.repeat(12)}\n\u202evsc.exe`, bytes: 12_345 },
  },
  {
    action: 'admin.request',
    user: 'bob',
    actor: 'alice',
    address: '192.0.2.9',
    details: { operation: 'stopSession', id: 'k3x9zk3qm2v8', result: 202 },
  },
  { action: 'config.reloaded', details: { changed: ['log.level', 'limits'], needRestart: [] } },
]

function answerAudit(page: Page): Promise<unknown> {
  const now = new Date()
  const key = { fingerprint: '', secret: Buffer.alloc(32) }
  const waiting = EVENTS.map((event) => waitingEntry(event, 'node-1', now))
  const items = chained(waiting, { last: undefined, key, now }).toReversed()
  return page.route(/\/api\/v1\/audit/, (route) => route.fulfill({ json: { items, next: 'more' } }))
}

/** The audit log, with long and hostile texts. */
export const AUDIT_SCENE: Scene = {
  name: 'admin-audit',
  path: '/admin/audit?user=bob',
  heading: 'Audit log',
  responses: { more: async (page) => void (await answerAudit(page)) },
  show: (page) => page.getByText(String.raw`-\u000a\u202evsc.exe`).waitFor(),
}
