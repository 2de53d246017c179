import { run, type Step, type StepContext, wasInterrupted } from '../step.ts'

/** A new server may still be installing its updates. */
const APT = [
  'env',
  'DEBIAN_FRONTEND=noninteractive',
  'apt-get',
  '-q',
  '-o',
  'DPkg::Lock::Timeout=600',
]

/** Installs the distribution's packages that are missing. Installed ones keep their versions. */
export function packagesStep(context: StepContext): Step {
  const { answers, origin, server } = context
  const isFirst = origin.kind !== 'join'
  const needsPostgres = isFirst && answers.database === 'local'
  const certificate = isFirst ? answers.certificate?.kind : undefined
  const tools = [
    'ca-certificates',
    'nftables',
    ...(certificate === undefined ? [] : ['nginx', 'openssl']),
    ...(certificate === undefined && answers.cluster !== undefined ? ['openssl'] : []),
    ...(certificate === 'certbot' ? ['certbot', 'python3-certbot-nginx'] : []),
  ]
  return {
    name: 'packages',
    title: 'Packages',
    inputs: { tools, needsPostgres },
    plan() {
      const isDebian = server.packageManager === 'apt-get'
      const postgres = isDebian ? 'postgresql' : 'postgresql-server'
      // A Postgres that runs may come from another package.
      const wanted = needsPostgres && server.postgres() === undefined ? [...tools, postgres] : tools
      const missing = wanted.filter((name) => !server.isInstalled(name))
      const hasMissing = missing.length > 0
      if (isDebian) {
        const isResumed = wasInterrupted(context, 'packages')
        return {
          actions: [
            // dpkg fails if a dependency is missing, which apt-get then installs.
            isResumed && { ...run(...APT.slice(0, 2), 'dpkg', '--configure', '-a'), mayFail: true },
            // The timeout above covers only the lock of dpkg.
            hasMissing && { ...run(...APT, 'update'), waitsFor: '/var/lib/apt/lists/lock' },
            isResumed && run(...APT, 'install', '-y', '--fix-broken', '--no-remove'),
            hasMissing && run(...APT, 'install', '-y', '--no-remove', ...missing),
          ],
        }
      }
      // The default Postgres of Red Hat 9 is too old. Later releases have no modules.
      const isRelease9 = /^VERSION_ID="?9\b/m.test(server.read('/etc/os-release')?.toString() ?? '')
      return {
        actions: [
          isRelease9 &&
            missing.includes(postgres) &&
            run('dnf', 'module', 'enable', '-y', 'postgresql:16'),
          hasMissing && run('dnf', 'install', '-y', ...missing),
        ],
      }
    },
  }
}
