import { accessSync, constants } from 'node:fs'
import { chdir, cwd } from 'node:process'
import type { Account } from './accounts.ts'
import { succeeds } from '../fallbacks.ts'
import { becomeAccount } from '../linux/become-account.ts'
import { takeNoNewPrivileges } from '../linux/libc.ts'

/**
 * Switches this process permanently from root to the account of the node. Throws an error with a clear message if that
 * account cannot read one of the `files` or enter the data `directory`.
 */
export function leaveRoot(
  account: Account,
  needs: { readonly files: readonly string[]; readonly directory: string },
): void {
  takeNoNewPrivileges()
  becomeAccount(account)
  // A process cannot start programs if it has no access to its working directory, such as one below /root.
  if (!may(cwd(), constants.X_OK)) chdir('/')
  for (const file of needs.files) {
    if (!may(file, constants.R_OK)) {
      throw new Error(
        `The account ${account.name} (node.user) cannot read ${file}. Move Atelier to a place that every account can read, such as /opt/atelier, or allow access with chmod o+rX.`,
      )
    }
  }
  if (!may(needs.directory, constants.X_OK)) {
    throw new Error(
      `The account ${account.name} (node.user) cannot enter ${needs.directory}. Allow access to each directory above it (chmod o+x), or set data.directory to another place.`,
    )
  }
}

function may(path: string, mode: number): boolean {
  return succeeds(() => accessSync(path, mode))
}
