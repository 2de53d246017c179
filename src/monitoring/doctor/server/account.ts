import { nodeAccount } from '../../../system/accounts/node-account.ts'
import { failed, ok, skipped, type Check } from '../check.ts'

/** Checks the account that a node switches to if root starts Atelier. */
export const account: Check = {
  name: 'account',
  area: 'server',
  looksAt: 'the account of the node (node.user)',
  async run({ config, account: own }) {
    if (!own.root) return skipped(`Only root can switch to another account; you are ${own.name}.`)
    try {
      const { name, uid } = await nodeAccount(config)
      return ok(`The node runs as ${name} (uid ${uid}), which has no special privileges.`)
    } catch (error) {
      const [says = '', ...mend] = String(error instanceof Error ? error.message : error).split(
        /(?<=\.) /,
      )
      return failed(says, mend.join(' '))
    }
  },
}
