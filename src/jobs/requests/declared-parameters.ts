import { z } from 'zod'

export const parametersSchema = z
  .array(
    z.object({
      name: z.string().max(200),
      default: z.string().describe('As the document has it; empty if it has none.'),
    }),
  )
  .max(1000)

export type DeclaredParameter = z.infer<typeof parametersSchema>[number]
