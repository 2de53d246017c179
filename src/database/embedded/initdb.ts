import { randomBytes } from 'node:crypto'
import { constants } from 'node:fs'
import { readdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { nanoid } from 'nanoid'
import { AtelierError, ignoring } from '../../errors.ts'
import { openAccountFile } from './account-file.ts'
import { commandAs, SERVER_ENVIRONMENT, type ServerAccount } from './server-account.ts'
import type { NativeTree } from './native-tree.ts'
import type { ServerDirectory } from './server-directory.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

const REMOVE_ATTEMPTS = 40
const REMOVE_RETRY_MS = 250

/** The name of the built-in server's superuser and database. */
export const DATABASE_NAME = 'atelier'

/**
 * Returns the password in `file`, and creates it on the first call. Only `account` (or the current
 * user) can read the file.
 */
export async function keptPassword(
  file: string,
  account: ServerAccount | undefined,
): Promise<string> {
  const kept = await readPassword(file)
  if (kept !== '') return kept
  const password = randomBytes(24).toString('base64url')
  replaceFile(file, `${password}\n`, { owner: account, flush: true })
  return password
}

/**
 * Creates a new data directory atomically, with a superuser that has the stored password. First
 * removes the remains of interrupted attempts. Throws the result of `initdbError`.
 */
export async function initializeData(options: {
  readonly tree: NativeTree
  readonly directory: ServerDirectory
  readonly account: ServerAccount | undefined
  readonly signal?: AbortSignal | undefined
}): Promise<void> {
  const { root, data, password } = options.directory
  await removeAttempts(root)
  // Use a unique name: the initdb of a killed node may still be writing to the previous one.
  const fresh = join(root, `data.new-${nanoid()}`)
  const command = commandAs(options.account, options.tree.initdb, [
    `--pgdata=${fresh}`,
    `--username=${DATABASE_NAME}`,
    `--pwfile=${password}`,
    '--auth=scram-sha-256',
    '--encoding=UTF8',
    // Use the server's own collation, so that the sort order does not depend on the system's C
    // library.
    '--locale=C',
    '--locale-provider=builtin',
    '--builtin-locale=C.UTF-8',
  ])
  try {
    const result = await execa(command.file, command.args, {
      cwd: root,
      env: SERVER_ENVIRONMENT,
      extendEnv: false,
      reject: false,
      all: true,
      ...(options.signal && { cancelSignal: options.signal }),
    })
    options.signal?.throwIfAborted()
    if (result.failed) throw initdbError(result.all || (result.shortMessage ?? ''), root)
    await rename(fresh, data)
  } finally {
    await removeAttempts(root)
  }
}

/** Converts an initdb failure in `directory` to an error: DISK_FULL, or initdb's own message. */
export function initdbError(words: string, directory: string): Error {
  const error = new Error(`initdb failed: ${words}`)
  if (!/No space left|ENOSPC/.test(words)) return error
  const sentence = `The disk that holds ${directory} is full. Free some space and start again.`
  return new AtelierError('DISK_FULL', sentence, { cause: error })
}

/** Returns an empty string if there is no password yet. */
async function readPassword(file: string): Promise<string> {
  const handle = await openAccountFile(file, constants.O_RDONLY).catch(ignoring('ENOENT'))
  if (handle === undefined) return ''
  return (await handle.readFile('utf8').finally(() => handle.close())).trim()
}

/**
 * Uses rm(1), which is safe if the account replaces files by links at the same time. Node's own
 * function has a race condition there.
 */
async function removeAttempts(directory: string): Promise<void> {
  const attempts = (await readdir(directory)).filter((name) => name.startsWith('data.new'))
  if (attempts.length === 0) return
  const paths = attempts.map((name) => join(directory, name))
  for (let attempt = 1; ; attempt++) {
    try {
      await execa('rm', ['-rf', '--', ...paths])
      return
    } catch (error) {
      // An initdb whose parent was killed may still be writing for a few seconds.
      if (attempt >= REMOVE_ATTEMPTS) throw error
      await delay(REMOVE_RETRY_MS)
    }
  }
}
