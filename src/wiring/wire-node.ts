import { setMaxListeners } from 'node:events'
import { browserRedirects } from '../gateway/request-guard.ts'
import { type HintedTask, TaskDriver, type TaskRecord } from '../system/task.ts'
import { controlPlane } from './control-plane.ts'
import type { OpenedNode } from './joined-cluster.ts'
import { wireSubjects } from './wire-subjects.ts'

export type WiredNode = ReturnType<typeof wireNode>

/** Connects the subjects to the tasks, the API and the servers of a node. Nothing is started. */
export function wireNode(opened: OpenedNode) {
  const { live, log, joined } = opened
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  const failed = new AbortController()
  const subjects = wireSubjects(opened, {
    hint: (task, subject): void => tasks.hint(task, subject),
    taskRecords: (): readonly TaskRecord[] => tasks.records(),
    stopping: stopping.signal,
    exit: (error) => failed.abort(error),
  })
  const tasks = new TaskDriver<HintedTask>({
    log,
    tasks: subjects.all.flatMap((subject) => subject.tasks ?? []),
  })
  const control = controlPlane(opened, subjects, stopping.signal)
  const { ideFiles, documents, apps } = subjects.gateway
  const answer = control.app.callback()
  subjects.servers.connect(
    ideFiles.before(documents.before((request, response) => void answer(request, response))),
    ideFiles,
    browserRedirects(live.config, joined),
    apps,
  )
  return {
    subjects,
    control,
    tasks,
    /** Abort it when the node stops. */
    stopping,
    /** Aborted with the reason when this node must exit. */
    failed: failed.signal,
  }
}
