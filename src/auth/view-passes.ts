import { z } from 'zod'
import { SealedJson, signInSchema } from './app-passes.ts'
import type { ClusterKey } from './cluster-key.ts'

const passSchema = z.strictObject({
  session: z.string(),
  /** The decoded path of the page's folder below the session's prefix, with a slash at both ends. */
  folder: z.string(),
  /** The address of the browser. A page can read its pass, and could send it elsewhere. */
  address: z.string(),
  signIn: signInSchema,
})

export type ViewPass = z.output<typeof passSchema>

/**
 * Seals the passes with which a page in a sandbox loads its pictures and scripts. Such a page sends no cookie, so the pass is
 * part of its address.
 */
export class ViewPasses extends SealedJson<ViewPass> {
  constructor({ clusterKey }: { readonly clusterKey: ClusterKey }) {
    super(clusterKey.derive('view passes'), passSchema)
  }
}
