import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write, type WriteAction } from '../step.ts'
import { installTimer } from '../timer.ts'
import { findOwnAddress, isEncrypted } from './cluster.ts'

const NEW_KEY = {
  outputOf: 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256'.split(' '),
}

/** Only the nodes trust the authority, and nothing renews it. */
const NEW_AUTHORITY = {
  outputOf: [
    ...`openssl req -x509 -new -key ${PATHS.authorityKey} -days 36500 -subj /CN=atelier-cluster`.split(
      ' ',
    ),
    ...'-addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign'.split(
      ' ',
    ),
  ],
}

/** Creates or takes over the authority of the cluster, and gives this server a certificate that renews itself. */
export function authorityStep(context: StepContext): Step | undefined {
  const address = findOwnAddress(context)
  if (!isEncrypted(context) || address === undefined) return undefined
  const { origin, server } = context
  const given = origin.site?.authority
  const hasKey = server.stat(PATHS.authorityKey) !== undefined
  const keep = (action: WriteAction): WriteAction => ({ ...action, existing: 'keep' })
  const service = `[Unit]
Description=Renewal of this node's certificate
ConditionPathExists=${PATHS.renewal}

[Service]
Type=oneshot
ExecStart=/bin/sh ${PATHS.renewal} ${address}
`
  return {
    name: 'authority',
    title: 'The certificate for other nodes',
    inputs: address,
    isDue:
      given === undefined ? !hasKey : given.key !== server.read(PATHS.authorityKey)?.toString(),
    plan: () => ({
      actions: [
        run('install', '-d', '-m', '755', PATHS.clusterTls),
        ...(given !== undefined
          ? [
              write(PATHS.authority, given.certificate),
              write(PATHS.authorityKey, given.key, 'root'),
            ]
          : [
              !hasKey && run('rm', '-f', PATHS.authority),
              keep(write(PATHS.authorityKey, NEW_KEY, 'root')),
              hasKey
                ? keep(write(PATHS.authority, NEW_AUTHORITY))
                : write(PATHS.authority, NEW_AUTHORITY),
            ]),
        keep(write(PATHS.nodeKey, NEW_KEY, 'node')),
        run('sh', PATHS.renewal, address),
        ...installTimer(
          'atelier-certificate',
          service,
          'OnCalendar=*-*-* 04:00\nRandomizedDelaySec=1h\nPersistent=true',
        ),
      ],
    }),
  }
}
