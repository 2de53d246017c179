import type { Origin } from '../audit/audit-event.ts'
import type { SealedText } from '../auth/sealed-text.ts'

/** An OAuth connection or a Kerberos ticket of a user. */
export interface Kept {
  /** Changes with every connection and sign-in. */
  readonly id: string
  readonly user: string
  readonly name: string
  /** Null if the service has refused it. */
  readonly sealed: string | null
  readonly createdAt: Date
  readonly renewAt: Date | null
  /** When a connection needs a renewal although no run asks for it. */
  readonly keepAliveAt?: Date | null
  /** When it ends despite renewals. */
  readonly endsAt: Date | null
}

/** What a renewal changes. */
export type KeptContent = Pick<Kept, 'sealed' | 'renewAt' | 'keepAliveAt' | 'endsAt'>

/** Stores the credentials of users. Every method throws DATABASE_UNAVAILABLE. */
export interface KeptStore {
  find(user: string, name: string): Promise<Kept | undefined>
  /** Returns some credentials of this name whose renewal is due. */
  due(name: string): Promise<readonly Kept[]>
  /** Returns some connections of this name whose `keepAliveAt` has passed. */
  unused(name: string): Promise<readonly Kept[]>
  /** Replaces a credential, unless its user is locked. */
  put(user: string, name: string, content: KeptContent, origin?: Origin): Promise<void>
  /** Returns true if the credential is unchanged, and only the caller renews it during the next 30 s. */
  hold(kept: Kept): Promise<boolean>
  /** Ends a hold. A credential that was removed meanwhile stays removed. */
  update(id: string, content: KeptContent): Promise<void>
  /** Returns false if there was none. */
  remove(user: string, name: string): Promise<boolean>
}

export interface KeptDeps {
  readonly store: KeptStore
  readonly seal: SealedText
}
