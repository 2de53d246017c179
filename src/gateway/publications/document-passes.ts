import { z } from 'zod'
import { SealedJson, signInSchema } from '../../auth/app-passes.ts'
import type { ClusterKey } from '../../auth/cluster-key.ts'

const passSchema = z.strictObject({
  publication: z.string(),
  /** The address of the browser. A page can read its pass, and could send it elsewhere. */
  address: z.string(),
  signIn: signInSchema,
})

/** Seals the passes with which a published page loads its files. It is in a sandbox, so it sends no cookie. */
export class DocumentPasses extends SealedJson<z.output<typeof passSchema>> {
  constructor({ clusterKey }: { readonly clusterKey: ClusterKey }) {
    super(clusterKey.derive('publication passes'), passSchema)
  }
}
