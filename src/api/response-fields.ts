import { z } from 'zod'

export const time = z.iso.datetime()
export const textOrNull = z.string().nullable()
export const numberOrNull = z.number().nullable()
export const optionalText = z.string().optional()
export const textList = z.array(z.string())
/** A flag that is left out instead of being false. */
export const trueOrMissing = z.literal(true).optional()

/** The response with one page of a list. */
export const pageResponse = <S extends z.ZodType>(item: S) => ({
  description: 'One page. `next` is the cursor of the next page, or null on the last page.',
  body: z.object({ items: z.array(item), next: textOrNull }),
})
