import type { Origin } from '../../audit/audit-event.ts'

/** The user or the group whose sessions and jobs get a secret. */
export type SecretOwner =
  | { readonly user: string; readonly group: null }
  | { readonly user: null; readonly group: string }

/** How sessions and jobs get a secret. */
export interface SecretForm {
  /** The name of its variable. */
  readonly name: string
  /** True if the variable has the path of a private file with the value. */
  readonly isFile: boolean
  /** False if only the jobs get it that name it. */
  readonly isAutomatic: boolean
}

export type StoredSecret = SecretOwner &
  SecretForm & { readonly sealed: string; readonly changedAt: Date }

/** Stores secrets. Every method throws DATABASE_UNAVAILABLE. */
export interface SecretStore {
  /** Returns the secrets of all groups by their names, and then those of a user. */
  list(user: string | null): Promise<readonly StoredSecret[]>
  put(owner: SecretOwner, form: SecretForm, sealed: string, origin?: Origin): Promise<void>
  /** Returns false if there was none. */
  remove(owner: SecretOwner, name: string): Promise<boolean>
}

export const MAX_SECRET_BYTES = 32 * 1024
