import { constants } from 'node:fs'
import { access, lstat, mkdir, open, readFile, realpath, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { ignoring } from '../../errors.ts'
import { commandAs, SERVER_ENVIRONMENT, type ServerAccount } from './server-account.ts'
import { pidInFile } from './postmaster.ts'
import { assertSocketFits } from './server-command.ts'

export interface ServerDirectory {
  readonly root: string
  readonly data: string
  readonly socket: string
  readonly password: string
  readonly log: string
  /** Outside the root, which belongs to the server's account. */
  readonly lock: string
  /**
   * Copies of the programs for accounts that cannot access the installed ones. They are outside the
   * root.
   */
  readonly copies: string
}

/**
 * Creates the directory and its socket folder, accessible only to `account`. Throws an Error if the
 * path is too long, or if the account cannot reach it.
 */
export async function prepareDirectory(
  directory: string,
  account: ServerAccount | undefined,
): Promise<ServerDirectory> {
  await mkdir(directory, { recursive: true })
  // Postgres reports resolved paths, which are compared to identify a running server.
  const root = await realpath(directory)
  if (account) {
    await assertOwner(join(root, 'data'), account)
    await assertReachable(dirname(root), account)
  }
  const socket = join(root, 'socket')
  assertSocketFits(socket)
  await mkdir(socket, { recursive: true })
  for (const path of [root, socket]) {
    // Do not follow links: the account that owns the first directory could have replaced the second
    // one with a link.
    const handle = await open(path, constants.O_DIRECTORY | constants.O_NOFOLLOW)
    try {
      if (account) await handle.chown(account.uid, account.gid)
      await handle.chmod(0o700)
    } finally {
      await handle.close()
    }
  }
  return {
    root,
    data: join(root, 'data'),
    socket,
    password: join(root, 'password'),
    log: join(root, 'postgres.log'),
    lock: `${root}.lock`,
    copies: join(dirname(root), 'postgres-bin'),
  }
}

/** Postgres refuses data of another account, but reports that only in its log. */
async function assertOwner(data: string, { name, uid }: ServerAccount): Promise<void> {
  const owner = await lstat(data).then(
    (stats) => stats.uid,
    () => uid,
  )
  if (owner === uid) return
  throw new Error(
    `${data} does not belong to ${name}, the account of the database (node.user). Change the owner with: chown -R ${name}: ${dirname(data)}`,
  )
}

/** Postgres names only the file that it cannot open, and not the closed folder above it. */
async function assertReachable(folder: string, account: ServerAccount): Promise<void> {
  const { file, args } = commandAs(account, 'test', ['-x', folder])
  const { exitCode } = await execa(file, args, { env: SERVER_ENVIRONMENT, reject: false, cwd: '/' })
  if (exitCode !== 1 || folder === '/') return
  await assertReachable(dirname(folder), account)
  const mode = ((await lstat(folder)).mode & 0o777).toString(8)
  throw new Error(
    `${account.name}, the account of the database (node.user), cannot enter ${folder}, which has the mode ${mode}. Choose another data.directory, or run: chmod o+x ${folder}`,
  )
}

/** Returns the major Postgres version of the data; undefined if there is none yet. */
export async function dataVersion(data: string): Promise<string | undefined> {
  return (await readFile(join(data, 'PG_VERSION'), 'utf8').catch(ignoring('ENOENT')))?.trim()
}

/**
 * Removes lock files that would prevent a start, after it is certain that no server runs. Returns
 * true if the last server was killed. Removes postmaster.pid only if its process id now belongs to
 * another process; otherwise Postgres handles the file.
 */
export async function removeStaleFiles(directory: ServerDirectory): Promise<boolean> {
  const pidFile = join(directory.data, 'postmaster.pid')
  const pid = await pidInFile(pidFile)
  if (pid !== undefined && (await exists(`/proc/${pid}`))) await rm(pidFile, { force: true })
  for (const name of ['.s.PGSQL.5432', '.s.PGSQL.5432.lock']) {
    await rm(join(directory.socket, name), { force: true })
  }
  return pid !== undefined
}

export async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  )
}
