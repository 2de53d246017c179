import { z } from 'zod'
import { KEY_FACTS, optionalPath } from '../key-facts.ts'
import { A_NETWORK, networks } from '../networks.ts'

const atMost = (standard: number, least: number, description: string) =>
  z
    .int()
    .positive()
    .max(1_000_000)
    .default(standard)
    .register(KEY_FACTS, { description, least, reloadable: true })

/** `[server]`: the address, protocol and connections for browsers, and the trusted proxies. */
export const serverTable = z
  .strictObject({
    host: z.string().min(1).default('127.0.0.1').register(KEY_FACTS, {
      description:
        'The address to listen on. Before others can reach it, set server.certificate_file, or put a proxy with TLS in front.',
    }),
    port: z.int().min(0).max(65_535).default(8787).register(KEY_FACTS, {
      description:
        'The port to listen on; 0 selects any free port. Under systemd, set the same port in atelier.socket, and restart that unit.',
    }),
    certificate_file: optionalPath({
      description:
        'The certificate for browsers, followed by its intermediate certificates, in PEM. With it, server.port uses HTTPS. Atelier reloads the file when it changes.',
      otherwise: 'none: plain HTTP',
      example: '/etc/atelier/tls/fullchain.pem',
    }),
    key_file: optionalPath({
      description:
        'The private key of server.certificate_file, in PEM. Only its owner and group may be able to read it.',
      otherwise: 'none',
      example: '/etc/atelier/tls/privkey.pem',
    }),
    redirect_port: z.int().min(1).max(65_535).optional().register(KEY_FACTS, {
      description: 'A port for plain HTTP that redirects browsers to HTTPS and serves /health.',
      otherwise: 'none',
      example: 80,
    }),
    trusted_proxies: networks.default(['127.0.0.0/8', '::1']).register(KEY_FACTS, {
      description:
        'The addresses of the proxies and load balancers in front, as this server sees them. A node trusts X-Forwarded-For, X-Forwarded-Proto and X-Forwarded-Host only from these addresses and from auth.proxied_from.',
      right: `a list in brackets, each ${A_NETWORK}`,
    }),
    request_timeout_seconds: z.number().positive().max(3600).default(60).register(KEY_FACTS, {
      description:
        'How long the headers of a request may take to arrive, and how long its body may pause. The total time of an upload or a response is not limited.',
      unit: 'seconds',
      least: 5,
    }),
    stop_delay_seconds: z.number().min(0).max(600).default(0).register(KEY_FACTS, {
      description:
        'How long a node that stops still accepts connections. It gets no new sessions in this time. Load balancers that learn of a stopping node from elsewhere, such as those of Kubernetes, need a few seconds.',
      unit: 'seconds',
    }),
    connections: atMost(20_000, 100, 'How many connections may be open at a time.'),
    connections_per_client: atMost(
      2000,
      50,
      'How many connections may come from one address. Trusted proxies and other nodes may open more.',
    ),
  })
  .refine((table) => (table.certificate_file === undefined) === (table.key_file === undefined), {
    path: ['certificate_file'],
    error: 'needs server.key_file, and the other way round; set both or neither',
    when: ({ issues }) => issues.length === 0,
  })
  .refine((table) => table.redirect_port === undefined || table.certificate_file !== undefined, {
    path: ['redirect_port'],
    error:
      'redirects to HTTPS, which this node does not serve; set server.certificate_file and server.key_file too',
    when: ({ issues }) => issues.length === 0,
  })
  .prefault({})
