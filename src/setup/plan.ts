import { parseConfig } from './config-text.ts'
import { decideWrite, describeFileConflict } from './decide-write.ts'
import { hashInputs } from './record.ts'
import { findRefusal } from './refusals.ts'
import type { Action, PlanInput, RunAction, Step, StepContext, StepPlan } from './step.ts'
import { accountsStep } from './steps/accounts.ts'
import { adminAccountStep, adminGroupStep } from './steps/administrator.ts'
import { authorityStep } from './steps/authority.ts'
import { backupsStep, newBackupStep, recentBackupsStep } from './steps/backups.ts'
import { certificateStep } from './steps/certificate.ts'
import { clusterStep } from './steps/cluster.ts'
import { configurationStep, planConfigText } from './steps/configuration.ts'
import { databaseRestartStep } from './steps/database-restart.ts'
import { databaseStep } from './steps/database.ts'
import { doctorStep, quickChecks } from './steps/doctor.ts'
import { firstServerStep } from './steps/first-server.ts'
import { foldersStep } from './steps/folders.ts'
import { homesStep } from './steps/homes.ts'
import { idesStep } from './steps/ides.ts'
import { joinStep } from './steps/join.ts'
import { nginxReloadStep, nginxStep } from './steps/nginx.ts'
import { nodeAccountStep } from './steps/node-account.ts'
import { openDatabaseStep } from './steps/open-database.ts'
import { packagesStep } from './steps/packages.ts'
import { reservesStep } from './steps/reserves.ts'
import { restoreStep } from './steps/restore.ts'
import { secretsStep } from './steps/secrets.ts'
import { servicesStep } from './steps/services.ts'
import { siteFileStep } from './steps/site-file.ts'

/**
 * All steps in their order. Each returns nothing if it does not apply. A restore comes before the first start, which
 * would give groups new ids, and before other nodes can connect. Steps that often fail come before the long download.
 */
const STEPS: readonly ((context: StepContext) => Step | undefined)[] = [
  packagesStep,
  nodeAccountStep,
  secretsStep,
  authorityStep,
  databaseStep,
  configurationStep,
  foldersStep,
  homesStep,
  accountsStep,
  adminAccountStep,
  adminGroupStep,
  restoreStep,
  clusterStep,
  openDatabaseStep,
  joinStep,
  certificateStep,
  nginxStep,
  nginxReloadStep,
  idesStep,
  reservesStep,
  databaseRestartStep,
  servicesStep,
  firstServerStep,
  backupsStep,
  recentBackupsStep,
  newBackupStep,
  siteFileStep,
  doctorStep,
]

export interface PlannedStep {
  readonly name: string
  readonly title: string
  /** The hash of the step's inputs. */
  readonly inputs: string
  readonly actions: readonly Action[]
  readonly notes?: StepPlan['notes']
}

export interface Plan {
  /** The steps that are still to do. */
  readonly steps: readonly PlannedStep[]
  /** Why setup must not begin, each with its fix. */
  readonly conflicts: readonly string[]
  /** What runs after the steps if the doctor is not among them, so that no run succeeds on a broken server. */
  readonly checks: readonly RunAction[]
  /** Undefined if setup refuses the server as a whole. */
  readonly context?: StepContext
}

/** Decides what setup does on a server. Changes nothing. Throws a ConfigError if the configuration would have mistakes. */
export function planSetup(input: PlanInput): Plan {
  const refusal = findRefusal(input)
  if (refusal !== undefined) return { steps: [], conflicts: [refusal], checks: [] }
  const configText = planConfigText(input)
  const context = { ...input, configText, config: parseConfig(configText) }
  const steps: PlannedStep[] = []
  const conflicts: string[] = []
  for (const step of STEPS.flatMap((planStep) => planStep(context) ?? [])) {
    const { name, title, follows = [] } = step
    const inputs = hashInputs(step.inputs)
    const earlier = input.record?.steps[name]
    const isDone = earlier?.isDone === true && earlier.inputs === inputs
    if (isDone && !step.isDue && !steps.some((planned) => follows.includes(planned.name))) continue
    const plan = step.plan()
    conflicts.push(...(plan.conflicts ?? []).filter((conflict) => typeof conflict === 'string'))
    const actions = (plan.actions ?? []).flatMap((action): Action[] => {
      if (!action) return []
      if (action.kind === 'run') return [action]
      const decision = decideWrite(input, action)
      if (decision === 'conflict') conflicts.push(describeFileConflict(input, action.path))
      return decision === 'write' ? [action] : []
    })
    steps.push({ name, title, inputs, actions, notes: plan.notes })
  }
  const checks = steps.some(({ name }) => name === 'doctor') ? [] : quickChecks(context)
  return { steps, conflicts, checks, context }
}
