import { z } from 'zod'
import { LINUX_NAME } from '../../../system/accounts/linux-name.ts'

const name = z.string().regex(LINUX_NAME)

/** An id that Atelier has given to an account or a group. It never goes to another one. */
export const assignment = z.object({
  id: z.int32().positive(),
  isGroup: z.boolean(),
  /** Null if the id is retired: its user was released or erased, or a restore has brought back the name's earlier id. */
  name: name.nullable(),
  home: z
    .string()
    .regex(/^\/[^\p{Cc}:]*$/u)
    .nullable(),
  /** Identifies the person. Null for a group, and while an administrator allows another identity. */
  owner: z.string().max(100).nullable(),
})

/** See `assignment`. */
export type Assignment = z.output<typeof assignment>

/** An account or group that needs an id. */
export const newName = z.object({ name, isGroup: z.boolean() })

/** See `newName`. */
export type NewName = z.output<typeof newName>

/** What a server should have. An account leaves those of Atelier's groups that are not in `groups`. */
export const accountOrder = z.object({
  assignment,
  groups: z.array(assignment),
  createsHome: z.boolean(),
})

/** See `accountOrder`. */
export type AccountOrder = z.output<typeof accountOrder>

/** An assignment that a server knows, with its state there. */
export const localAssignment = z.object({
  assignment,
  isApplied: z.boolean(),
  /** The ids of those of Atelier's groups in which the account is. */
  groups: z.array(z.int()),
  /** Why the last order has failed. */
  problem: z.string().nullable(),
})

/** See `localAssignment`. */
export type LocalAssignment = z.output<typeof localAssignment>

/** The accounts and groups that Atelier has created on one server. Conflicts throw ACCOUNT_REFUSED. */
export interface ServerAccounts {
  list(): Promise<readonly LocalAssignment[]>
  /** Returns the assignment that the server knows for this name, or else one with a free id. Changes nothing. */
  propose(wanted: NewName): Promise<Assignment>
  /** Creates, changes or removes an account or group. It can be repeated. */
  apply(order: AccountOrder): Promise<void>
}
