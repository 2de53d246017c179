import { z } from 'zod'
import { KEY_FACTS } from '../key-facts.ts'

const printableToken = z.string().regex(/^[\x21-\x7e]{16,}$/)

/** `[metrics]`: the metrics that Prometheus reads from a node. */
export const metricsTable = z
  .strictObject({
    host: z.string().min(1).default('127.0.0.1').register(KEY_FACTS, {
      description:
        'The address for metrics.port. Without metrics.token, every client that reaches it can read the metrics.',
    }),
    port: z.int().min(0).max(65_535).optional().register(KEY_FACTS, {
      description:
        'A separate port for /metrics and /cluster/targets, which Prometheus reads. 0 selects any free port.',
      otherwise: 'none: server.port serves them to clients that send metrics.token',
      example: 9464,
    }),
    token: printableToken.optional().register(KEY_FACTS, {
      description: 'The bearer token that Prometheus sends to read the metrics.',
      otherwise:
        'none: server.port does not serve metrics, and metrics.port serves them to every client',
      example: 'a-long-random-text-from-openssl-rand',
      right: 'at least 16 printable characters without spaces',
      secret: true,
      reloadable: true,
    }),
  })
  .prefault({})
