import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { stringifySetCookie } from 'cookie'
import { z } from 'zod'
import type { WebApp } from '../sessions/web-apps/app-address.ts'
import type { ClusterKey } from './cluster-key.ts'
import { cookieValues, HOST_PREFIX, type SignIn } from './credentials.ts'

/** How long a code may take from Atelier's address to the app's, in ms. */
const CODE_MS = 20_000

export const signInSchema = z.strictObject({
  id: z.string(),
  user: z.string(),
  at: z.number(),
  renewedAt: z.number(),
  end: z.number(),
})

/** Returns only those fields of a sign-in that a pass has. */
export function plainSignIn({
  id,
  user,
  at,
  renewedAt,
  end,
}: SignIn): z.output<typeof signInSchema> {
  return { id, user, at, renewedAt, end }
}

/** What has an address of its own: the web app of a session, or a published app. */
export type AppSite = WebApp | { readonly publication: string }

const passSchema = z.strictObject({
  /** The app for which it is valid. */
  app: z.string(),
  signIn: signInSchema,
  /** The address of Atelier that the browser uses, such as `http://127.0.0.1:8787`. */
  home: z.string(),
})

const codeSchema = passSchema.extend({
  nonce: z.string(),
  until: z.number(),
  /** Path and query in the app. */
  path: z.string(),
})

/** A user's access to one web app at its own address. It depends on the sign-in at Atelier's address. */
interface AppPass {
  readonly signIn: SignIn
  readonly home: string
}

/** Stores which codes were used, for all nodes. */
export interface UsedCodes {
  /**
   * Returns true for the first call with this nonce, false for all others. The nonce can be forgotten
   * after `until`. Throws DATABASE_UNAVAILABLE.
   */
  use(nonce: string, until: Date): Promise<boolean>
}

/** Signs JSON with a key. */
export class SealedJson<T> {
  readonly #key: Buffer
  readonly #schema: z.ZodType<T>

  constructor(key: Buffer, schema: z.ZodType<T>) {
    this.#key = key
    this.#schema = schema
  }

  seal(value: T): string {
    const text = Buffer.from(JSON.stringify(value)).toString('base64url')
    return `${text}.${this.#signature(text).toString('base64url')}`
  }

  /** Returns the value; undefined if it was not sealed with this key. */
  open(sealed: string): T | undefined {
    const [text = '', signature = '', ...more] = sealed.split('.')
    const given = Buffer.from(signature, 'base64url')
    const expected = this.#signature(text)
    if (more.length > 0 || given.length !== expected.length) return undefined
    if (!timingSafeEqual(given, expected)) return undefined
    return this.#schema.safeParse(JSON.parse(Buffer.from(text, 'base64url').toString())).data
  }

  #signature(text: string): Buffer {
    return createHmac('sha256', this.#key).update(text).digest()
  }
}

/**
 * The cookie that a browser has at the own address of a web app. It is valid for that app only, and
 * worthless at Atelier's address. Apps never receive it.
 */
export class AppCookie {
  readonly #name: string
  readonly #sealed: SealedJson<z.output<typeof passSchema>>

  constructor({ clusterKey }: { readonly clusterKey: ClusterKey }) {
    this.#name = `atelier-app-${clusterKey.fingerprint}`
    this.#sealed = new SealedJson(clusterKey.derive('web app cookie'), passSchema)
  }

  /** Returns the Set-Cookie header for the address of this app. `secure` says whether the browser uses TLS. */
  seal(app: AppSite, { signIn, home }: AppPass, secure: boolean): string {
    const value = this.#sealed.seal({
      app: nameOf(app),
      signIn: plainSignIn(signIn),
      home,
    })
    return stringifySetCookie({
      name: this.#nameFor(secure),
      value,
      httpOnly: true,
      sameSite: 'lax',
      path: '/',
      secure,
      maxAge: Math.max(1, Math.ceil((signIn.end - Date.now()) / 1000)),
    })
  }

  /**
   * Returns the access from the cookie in these headers; undefined without a valid cookie for this
   * app. The caller must check whether the sign-in is still valid.
   */
  open(headers: IncomingHttpHeaders, app: AppSite, secure: boolean): AppPass | undefined {
    // Pages of other apps can set cookies for a common parent domain, but none with this prefix.
    for (const value of cookieValues(headers, this.#nameFor(secure))) {
      const pass = this.#sealed.open(value)
      if (pass?.app === nameOf(app)) return pass
    }
    return undefined
  }

  #nameFor(secure: boolean): string {
    return secure ? HOST_PREFIX + this.#name : this.#name
  }
}

/** The access that a code contains. */
interface RedeemedCode {
  readonly pass: AppPass
  /** Path and query in the app. */
  readonly path: string
  /** False if the code was used before or has expired, so that it grants nothing. */
  readonly isValid: boolean
}

/**
 * The one-time codes that take a sign-in from Atelier's address to the own address of a web app. Each
 * is valid once, for a few seconds and for one app.
 */
export class AppCodes {
  readonly #sealed: SealedJson<z.output<typeof codeSchema>>
  readonly #used: UsedCodes
  readonly #now: () => number

  constructor(deps: {
    readonly clusterKey: ClusterKey
    readonly used: UsedCodes
    /** Returns the time in ms since 1970. */
    readonly now?: () => number
  }) {
    this.#sealed = new SealedJson(deps.clusterKey.derive('web app codes'), codeSchema)
    this.#used = deps.used
    this.#now = deps.now ?? Date.now
  }

  /** Returns a new code, which leads to this path of the app. */
  create(app: AppSite, { signIn, home }: AppPass, path: string): string {
    return this.#sealed.seal({
      app: nameOf(app),
      signIn: plainSignIn(signIn),
      home,
      nonce: randomBytes(16).toString('base64url'),
      until: this.#now() + CODE_MS,
      path,
    })
  }

  /** Uses a code. Returns undefined if it is not for this app. Throws DATABASE_UNAVAILABLE. */
  async redeem(code: string, app: AppSite): Promise<RedeemedCode | undefined> {
    const opened = this.#sealed.open(code)
    if (opened?.app !== nameOf(app)) return undefined
    const { nonce, until, path, signIn, home } = opened
    const isValid = until > this.#now() && (await this.#used.use(nonce, new Date(until)))
    return { pass: { signIn, home }, path, isValid }
  }
}

function nameOf(app: AppSite): string {
  return 'publication' in app ? `publication ${app.publication}` : `${app.port}--${app.id}`
}
