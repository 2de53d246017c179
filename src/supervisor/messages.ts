import { z } from 'zod'
import { configSchema } from '../config/schema.ts'

export const nodeMessage = z.discriminatedUnion('type', [
  z.object({ type: z.literal('ready'), port: z.number(), signInToken: z.string().optional() }),
  z.object({ type: z.literal('failed'), reason: z.string() }),
  z.object({ type: z.literal('waiting'), what: z.string(), isLimited: z.boolean() }),
])

export type NodeMessage = z.infer<typeof nodeMessage>

/** The message with which a process passes SIGHUP on to `atelier start`, which reads the configuration for all. */
export const RELOAD_MESSAGE = { type: 'reload' } as const

/** The message that `atelier start` sends to its processes after a reload. */
export const configMessage = z.object({ type: z.literal('config'), config: configSchema })

export type ConfigMessage = z.infer<typeof configMessage>

/** The environment variable with the complete configuration for these processes, as JSON. */
export const RESOLVED_CONFIG = 'ATELIER_RESOLVED_CONFIG'
