import { statSync } from 'node:fs'
import { formatCount } from '../../../system/formats/format-count.ts'
import { nodeAccount } from '../../../system/accounts/node-account.ts'
import { closeToOthers, letNodeRead } from '../../../system/files/secret-access.ts'
import { type Check, failed, type Finding, ok, warning } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { findNodeFiles } from './node-files.ts'
import { dirname } from 'node:path'
import type { Account } from '../../../system/accounts/accounts.ts'
import { runScript } from '../users/run-script.ts'
import { programText } from '../../../system/program-text.ts'

const TRY_READING = programText(new URL('try-reading.sh', import.meta.url))

interface Unreadable {
  /** The topmost folder on the way to them that the account cannot enter. */
  readonly folder: string | undefined
  /** The unreadable files, including those in a closed folder. */
  readonly files: readonly string[]
}

/** Tries to read these existing files with an account and its groups. */
async function unreadableFor(
  account: Account,
  files: readonly string[],
  self: { readonly root: boolean },
): Promise<Unreadable> {
  const folders = [...new Set(files.flatMap(foldersOf))]
  const printed = await runScript(account, TRY_READING, [...folders, ...files], self)
  const closed = new Set(printed.split('\n'))
  return {
    folder: folders.find((path) => closed.has(path)),
    files: files.filter((path) => closed.has(path)),
  }
}

/** Returns the parent folders of a path, from the root down. */
function foldersOf(path: string): readonly string[] {
  const folder = dirname(path)
  return folder === path ? [] : [...foldersOf(folder), folder]
}

/** Checks that the node can read the files with secrets, and that other users cannot. */
export const secrets: Check = {
  name: 'secrets',
  area: 'server',
  looksAt: 'access to the files with keys and passwords',
  async run(context) {
    const files = findNodeFiles(context.config, context.configFile)
    const open = files.secrets.filter(({ file }) => (statSync(file).mode & 0o007) !== 0)
    const [first] = open
    if (first !== undefined) {
      return failed(
        `Every user of this server can access ${first.file}, which contains ${first.holds}.`,
        `Protect it, and replace the secret if other users have accounts here: ${open.map(({ file }) => closeToOthers(file, context.config.node.user)).join('; ')}`,
      )
    }
    const kept = await keptFromNode(context, files.all)
    return kept ?? ok(`${formatCount(files.secrets.length, 'file')} with secrets, all protected.`)
  },
}

/**
 * Returns a finding if the node's account cannot read its files. Undefined if it can, or if the node does not start as
 * that account.
 */
async function keptFromNode(
  context: DoctorContext,
  files: readonly string[],
): Promise<Finding | undefined> {
  const { config, account: self, bringsAll, life } = context
  const { user } = config.node
  // With "atelier start", the account that starts it reads the files before the node switches accounts.
  if (bringsAll || (!self.root && self.name !== user)) return undefined
  // The check "account" reports a missing account.
  const account = await nodeAccount(config).catch(() => undefined)
  if (account === undefined) return undefined
  const { folder, files: closed } = await unreadableFor(account, files, self)
  const [first] = closed
  if (first === undefined) return undefined
  const mend =
    folder === undefined
      ? `Allow it: ${closed.map((file) => letNodeRead(file, user)).join('; ')}`
      : `Allow access to ${folder} without listing its content: chmod o+x ${folder}`
  // A running node read its files when it started, possibly as root.
  return (await life()) === 'runs'
    ? warning(
        `The node is running, but cannot restart as ${user}, which cannot read ${first}.`,
        mend,
      )
    : failed(`The node cannot start, because its account ${user} cannot read ${first}.`, mend)
}
