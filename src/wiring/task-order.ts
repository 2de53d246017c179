import type { Task } from '../system/task.ts'

/** The order of the first runs, and of the tasks in the metrics. No task may depend on it. */
const ORDER = `
  reconcile-jobs take-back-jobs give-up-sessions mark-idle stop-idle stop-at-deadline
  resume-sessions report-unsaved-output write-activity read-locations report-missed-hints
  renew-lease find-stand-in lose-nodes check-health fence-servers rescue-jobs remove-outputs
  end-helpers end-sign-ins bind-users renew-claims run-schedules deliver-webhooks
  read-signing-keys renew-tickets reconcile-teams tell-launcher tell-rejections check-links
  prove-hearing note-usage note-gpus take-sample bill-runs keep-history tell-notices
  store-audit prune-audit`
  .trim()
  .split(/\s+/)

/** Sorts tasks for their start. Tasks that are not listed come first, such as the reconcilers of sessions. */
export function inStartOrder(tasks: readonly Task[]): readonly Task[] {
  return tasks.toSorted((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name))
}
