import { EventEmitter } from 'node:events'
import type { WorkbenchJob } from '../workbench-job.ts'

/**
 * Emits events about this node's jobs: `started` when the id of the Launcher job is known, and
 * `ended` when the row is final. Events are not repeated after a restart of the node.
 */
export class JobWatch extends EventEmitter<{
  started: [job: WorkbenchJob, runId: string]
  ended: [job: WorkbenchJob]
}> {
  constructor() {
    super()
    this.setMaxListeners(0)
  }
}
