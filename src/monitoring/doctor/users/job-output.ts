import { findAccount } from '../../../system/accounts/accounts.ts'
import { dataPaths } from '../../../config.ts'
import { failed, ok, type Check } from '../check.ts'
import { runOwnScript } from './run-script.ts'

const OWNER_AND_MODE = '[ ! -e "$1" ] || stat -L -c "%u %a" -- "$1"'

/** Checks the directory for job output. On shared storage, root may not be able to create it. */
export const jobOutput: Check = {
  name: 'job-output',
  area: 'users',
  looksAt: 'the directory for job output (jobs.directory)',
  async run({ config, account }) {
    const { jobOutput: path } = dataPaths(config)
    const owner = account.root ? config.node.user : account.name
    const seen = await runOwnScript(OWNER_AND_MODE, [path]).catch(() => undefined)
    if (seen === undefined) {
      return failed(`${path} does not respond.`, `Check its file server: findmnt --target ${path}`)
    }
    if (seen === '') {
      if (!config.jobs.shared) return ok(`${path} does not exist yet. The first start creates it.`)
      return failed(
        `The shared directory ${path} does not exist.`,
        `Mount it, or create it on the file server, only for the node: install -d -m 700 -o ${owner} ${path}`,
      )
    }
    const [user, permissions = ''] = seen.split(' ')
    const [uid, mode] = [Number(user), Number.parseInt(permissions, 8)]
    const wanted = await findAccount(owner)
    if (wanted !== undefined && uid !== wanted.uid) {
      return failed(
        `${path} belongs to the uid ${uid}, not to ${owner}, so Atelier cannot store job output.`,
        `Change the owner, on the file server if root cannot do it here: chown ${owner}: ${path}`,
      )
    }
    if ((mode & 0o077) !== 0) {
      return failed(`Other users can access ${path}.`, `Protect it: chmod 700 ${path}`)
    }
    return ok(`Only ${owner} has access to ${path}.`)
  },
}
