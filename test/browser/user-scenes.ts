import type { Page } from 'playwright-core'
import type { UsageJson } from '../../src/api/admin/usage-json.ts'
import type { UserJson } from '../../src/api/users/user-json.ts'
import { monthOf, usageRows, usageTotal } from '../../src/database/history/usage-report.ts'
import { json } from './answers.ts'

/** 300 users. The user with the number n was active n days ago, the first one never, and every tenth one is locked. */
export function manyUsers(): readonly UserJson[] {
  return Array.from({ length: 300 }, (_, n) => {
    const at = n === 0 ? null : new Date(Date.now() - n * 86_400_000 + 3_600_000).toISOString()
    return {
      name: `user${String(n).padStart(3, '0')}`,
      access: n % 10 === 9 ? 'locked' : 'admitted',
      refusal: null,
      role: n % 10 === 9 ? null : 'user',
      uid: 2000 + n,
      issuer: null,
      subject: null,
      alias: null,
      warning: null,
      signedInAt: at,
      lastActiveAt: at,
      signedInBy: 'pam',
      confirmedAt: null,
      accessEndsAt: null,
      lock: null,
      counts: { sessions: n === 250 ? 3 : 0, jobs: 0, tokens: n % 3, schedules: 0 },
    }
  })
}

/** Responds to the requests of the pages Users and Usage with the data of `manyUsers`. */
export async function mockUsers(page: Page): Promise<void> {
  const users = manyUsers()
  await page.route(/\/api\/v1\/users\?/, (route) => {
    const isFirst = new URL(route.request().url()).searchParams.get('after') === ''
    const items = isFirst ? users.slice(0, 200) : users.slice(200)
    return json(route, 200, { items, next: isFirst ? 'user199' : null })
  })
  await page.route(/\/api\/v1\/usage\?/, (route) => {
    const by = new URL(route.request().url()).searchParams.get('by') as UsageJson['by']
    const month = monthOf(new Date())
    const hours = { jobHours: 2, memoryGibHours: 12_345.6, gpuHours: 8, busyGpuHours: 3 }
    const uses = users.map(({ name }, n) => ({
      user: name,
      groups: name < 'user100' ? ['genomics'] : [],
      month,
      sessionHours: 300 - n,
      cpuHours: n,
      ...hours,
    }))
    const items = usageRows(uses, by)
    return json(route, 200, { by, from: month, to: month, items, total: usageTotal(uses) })
  })
}
