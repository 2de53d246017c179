import { isUtf8 } from 'node:buffer'
import { AtelierError } from '../../errors.ts'
import { SECRETS_VARIABLE, type Variables } from '../../jobs/requests/job-variables.ts'
import { MAX_SECRET_BYTES, type SecretForm } from './secret.ts'

/** Limits for one owner. Linux and Kubernetes limit the size of all variables of a process. */
const MAX_SECRETS = 100
const MAX_TOTAL_BYTES = 128 * 1024

/** The names that Atelier, a login or bash itself sets. */
const RESERVED =
  /^((ATELIER|GIVEN|BASH)_.*|HOME|USER|LOGNAME|SHELL|PATH|PWD|OLDPWD|IFS|E?UID|PPID|OPTIND|RANDOM|SECONDS|GROUPS|SHLVL|SHELLOPTS|BASHOPTS|JUPYTER_TOKEN|_)$/

/** Other variables, such as PYTHONPATH, could run code in the sessions of a group. No role may do that. */
const NAME_FOR_ROLES = /(_KEY|_KEY_ID|TOKEN|SECRET|PASSWORD)$/

/** Returns why a role cannot change the secret of a group with this name; undefined if it can. */
export function roleSecretProblem(name: string): string | undefined {
  return NAME_FOR_ROLES.test(name)
    ? undefined
    : 'Your role can change only secrets whose names end in _KEY, _KEY_ID, TOKEN, SECRET or PASSWORD. Ask an administrator for others.'
}

/** Returns why a secret cannot be stored beside others with these sizes; undefined if it can. */
export function secretProblem(
  { name, isFile }: SecretForm,
  value: Buffer,
  others: readonly number[],
): string | undefined {
  // The name is not repeated, because NAME=VALUE is a common mistake.
  if (!/^[A-Za-z_]\w{0,99}$/.test(name))
    return 'The name of a secret has up to 100 letters, digits and _, and does not begin with a digit.'
  if (RESERVED.test(name)) return `Atelier or the shell sets ${name} itself. Choose another name.`
  if (value.length === 0) return 'The value is empty.'
  if (value.length > MAX_SECRET_BYTES) return `A secret has at most ${MAX_SECRET_BYTES / 1024} KiB.`
  if (!isFile && (value.includes(0) || !isUtf8(value)))
    return 'A variable takes only text in UTF-8. Store this value as a file.'
  if (
    others.length >= MAX_SECRETS ||
    others.reduce((sum, size) => sum + size, value.length) > MAX_TOTAL_BYTES
  ) {
    return `The limit is ${MAX_SECRETS} secrets with ${MAX_TOTAL_BYTES / 1024} KiB together. Delete one first.`
  }
  return undefined
}

/**
 * Returns the secrets that a run with these variables of its own gets. Those variables win, and then the last secret of
 * each name. Throws BAD_REQUEST if the run names a secret that is not available.
 */
export function secretsOfRun<T extends SecretForm>(
  available: readonly T[],
  own: Variables,
): readonly T[] {
  const named: readonly string[] = own[SECRETS_VARIABLE]?.match(/[^\s,]+/g) ?? []
  const missing = named.find((name) => !available.some((each) => each.name === name))
  if (missing !== undefined) {
    throw new AtelierError(
      'BAD_REQUEST',
      `You have no secret ${missing}. Add it on the page Settings, or with "atelier secret set".`,
    )
  }
  const wanted = available.filter(
    ({ name, isAutomatic }) => (isAutomatic || named.includes(name)) && !Object.hasOwn(own, name),
  )
  return [...new Map(wanted.map((each) => [each.name, each])).values()]
}
