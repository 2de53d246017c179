import type Router from '@koa/router'
import type { Api } from '../api/api.ts'
import type { Task } from '../system/task.ts'

/** What one subject, such as jobs or team folders, adds to a node. Nothing is started. */
export interface Subject {
  /** Adds its operations below /api/v1. */
  readonly routes?: (api: Api) => void
  /** Adds its routes outside the API, where no middleware checks a sign-in. */
  readonly openRoutes?: (router: Router) => void
  readonly tasks?: readonly Task[]
}
