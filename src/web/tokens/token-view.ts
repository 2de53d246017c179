import type { z } from 'zod'
import type { DeepReadonly } from '../../api/deep-readonly.ts'
import type { createdTokenResponse, createTokenBody } from '../../api/sign-in/token-json.ts'

/** A token right after its creation, the only time that it is shown. */
export type CreatedToken = DeepReadonly<z.input<typeof createdTokenResponse>>

/** An API token as its owner sees it; times are ISO 8601. */
export type TokenView = Omit<CreatedToken, 'token'>

export type NewToken = DeepReadonly<z.input<typeof createTokenBody>>
