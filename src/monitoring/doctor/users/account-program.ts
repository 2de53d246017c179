import { programTrouble } from '../../../launcher/service/accounts/account-program.ts'
import { failed, ok, type Check } from '../check.ts'

/** Checks the program that creates the accounts of new users, without running it. */
export const accountProgram: Check = {
  name: 'account-program',
  area: 'users',
  looksAt: 'the program that creates accounts (launcher.account_program)',
  isFor: (config) => config.launcher.account_program !== undefined,
  async run({ config }) {
    const program = config.launcher.account_program ?? ''
    const trouble = await programTrouble(program)
    if (trouble !== undefined) {
      return failed(
        trouble,
        'Install the program with the mode 755, in a folder that only root can change.',
      )
    }
    const forAll = config.cluster.enabled
      ? ' It runs on one node only, and must create each account for all nodes.'
      : ''
    return ok(`The Launcher can run ${program}.${forAll}`)
  },
}
