import { closingMode } from '../../system/accounts/open-home.ts'
import { type PlanInput, run, type Step, type StepContext } from '../step.ts'

const STEP = 'homes'
/** Smaller uids belong to services, which may need their open homes. */
const MIN_UID = 1000

/** Returns the homes in a directory that other users can enter, with the argument of chmod that closes each. */
export function findOpenHomes({ server }: Pick<PlanInput, 'server'>, directory: string) {
  return server.list(directory).flatMap((entry) => {
    const home = `${directory}/${entry}`
    const stats = server.stat(home)
    if (stats === undefined || (stats.mode & 0o077) === 0 || stats.uid < MIN_UID) return []
    const account = server.account(stats.uid)
    if (account?.home !== home) return []
    const mode = closingMode({ ...stats, group: server.group(stats.gid)?.name }, account)
    return mode === undefined ? [] : [{ owner: account.name, home, mode }]
  })
}

/** True if an earlier run has closed the homes, or was told to leave them. */
export function hasDecidedHomes({ record }: Pick<PlanInput, 'record'>): boolean {
  return record?.steps[STEP]?.isDone === true
}

/** Closes the existing homes if the administrator has agreed in this run. Owners may open them again afterwards. */
export function homesStep(context: StepContext): Step | undefined {
  const { answers, closesHomes } = context
  if (closesHomes === undefined) return undefined
  return {
    name: STEP,
    title: 'Private homes',
    isDue: true,
    plan: () => ({
      actions: (closesHomes ? findOpenHomes(context, answers.homes) : []).map(
        // With root squash, only the owner can change a home.
        ({ owner, home, mode }) => run('runuser', '-u', owner, '--', 'chmod', mode, home),
      ),
    }),
  }
}
