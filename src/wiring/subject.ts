import type Router from '@koa/router'
import type { Api } from '../api/api.ts'
import type { HintedTask, Task, TaskDriver } from '../system/task.ts'

/** What one subject, such as jobs or team folders, adds to a node. Nothing is started. */
export interface Subject {
  /** Adds its operations below /api/v1. */
  readonly routes?: (api: Api) => void
  /** Adds its routes outside the API, where no middleware checks a sign-in. */
  readonly openRoutes?: (router: Router) => void
  readonly tasks?: readonly Task[]
}

/** What subjects can do with the node that runs them. */
export interface NodeControls {
  /** Runs a task soon. Call it only after all subjects are wired. */
  readonly hint: TaskDriver<HintedTask>['hint']
  /** Returns the statistics of all tasks. */
  readonly taskRecords: TaskDriver['records']
  /** Aborted when the node stops. */
  readonly stopping: AbortSignal
  /** Ends the node with an error, for example because another process has taken it over. */
  readonly exit: (error: Error) => void
}
