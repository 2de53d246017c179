import { z } from 'zod'

export const time = z.iso.datetime()
export const textOrNull = z.string().nullable()
export const numberOrNull = z.number().nullable()
export const optionalText = z.string().optional()
/** A flag that is left out instead of being false. */
export const trueOrMissing = z.literal(true).optional()
