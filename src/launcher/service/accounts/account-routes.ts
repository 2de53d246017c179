import type { Router } from '@koa/router'
import { z } from 'zod'
import { AtelierError, parseInput } from '../../../errors.ts'
import type { LauncherHttp } from '../launcher-http.ts'
import {
  accountOrder,
  assignment,
  localAssignment,
  newName,
  type ServerAccounts,
} from './assignment.ts'

/** How long a request may take in ms, while a whole class signs in. */
const LIMIT = 60_000

/** Serves the accounts of this server to its node. Without `accounts`, the routes do not exist. */
export function accountRoutes(router: Router, accounts: ServerAccounts | undefined): void {
  if (accounts === undefined) return
  router.get('/assignments', async (ctx) => {
    ctx.body = await accounts.list()
  })
  router.post('/assignments/proposals', async (ctx) => {
    ctx.body = await accounts.propose(parseInput(newName, ctx.request.body))
  })
  router.post('/assignments', async (ctx) => {
    await accounts.apply(parseInput(accountOrder, ctx.request.body))
    ctx.body = {}
  })
}

/** Returns the client of `accountRoutes`. Its methods also throw LAUNCHER_UNAVAILABLE. */
export function accountClient(http: LauncherHttp): ServerAccounts {
  async function ask<T>(path: string, schema: z.ZodType<T>, body?: object): Promise<T> {
    try {
      const post = body && ({ method: 'POST', body } as const)
      return (await http.json(path, schema, { user: '*', limit: LIMIT, ...post })).value
    } catch (error) {
      if (!(error instanceof AtelierError) || error.code !== 'NOT_FOUND') throw error
      const message = 'The Launcher creates no accounts. Restart it as root, with accounts.uids.'
      throw new AtelierError('ACCOUNT_REFUSED', message)
    }
  }
  return {
    list: () => ask('/assignments', z.array(localAssignment)),
    propose: (wanted) => ask('/assignments/proposals', assignment, wanted),
    apply: async (order) => void (await ask('/assignments', z.unknown(), order)),
  }
}
