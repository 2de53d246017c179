import { join } from 'node:path'
import { TEST_CACHE } from '../fixtures/cache.ts'
import { guestKind } from '../fixtures/guests/guest-kind.ts'
import { LAST_RELEASE } from '../fixtures/releases/releases.ts'
import { PACKAGES } from '../long/identity/directory/packages.ts'
import { PACKAGES as OF_LIMITS } from '../long/limits/packages.ts'
import { RPM_HOST } from '../long/systems/places.ts'
import { PACKAGES as OF_SETUP } from '../long/setup/packages.ts'

const IMAGES = 'test/long/chart/chart-images.sh'
const BUILD_RELEASES = 'test/fixtures/releases/build.sh'
const IN_GUESTS = /^(disks\/quotas|limits\/guest|nfs\/(homes|new-homes|teams))\./

/**
 * The scripts that install or build what long tests need, each after the pattern of these tests' paths below test/long/. They
 * are not part of the tests, which have no network, or too little time for a first build.
 */
const PREPARATIONS: readonly (readonly [tests: RegExp, ...command: string[]])[] = [
  [/^(apps\/(examples|real-checks|slurm)|kubernetes\/apps)\./, 'test/long/apps/install.sh'],
  [/^browser\/web-apps\./, 'test/long/browser/install-frameworks.js'],
  [
    /^(chaos\/|installation\/(deb|team-upgrade)\.|maintenance\/earlier|setup\/second-day\.|tour\/|upgrade\/(?!assets\.))/,
    BUILD_RELEASES,
    LAST_RELEASE.version,
  ],
  [/^chart\//, IMAGES, 'atelier'],
  [
    /^(course\/|limits\/|maintenance\/reboots\.|recovery\/|setup\/)/,
    'test/fixtures/hosts/download-node.js',
  ],
  [/^coreutils\//, 'test/long/coreutils/install.sh'],
  [
    /^(course\/|setup\/(browser|second-day|three-nodes)\.|systems\/rpm-setup\.)/,
    'test/fixtures/hosts/debian-root.sh',
    TEST_CACHE,
    'python3 r-base-core',
    OF_SETUP.join(' '),
  ],
  [
    /^(credentials\/|installation\/team-upgrade\.|kubernetes-jobs\/credentials\.)/,
    'test/long/credentials/install.sh',
  ],
  [/^credentials\/(data-clients|git)\./, 'test/long/credentials/install-clients.sh'],
  [/^credentials\/assistant\./, 'test/long/credentials/install-assistant.sh'],
  ...(guestKind() === 'qemu' ? [[IN_GUESTS, 'test/fixtures/guests/fetch-kernel.sh'] as const] : []),
  [/^grid-engine\//, 'test/long/grid-engine/fixtures/install.sh'],
  [
    /^identity\/directory\./,
    'test/fixtures/hosts/debian-root.sh',
    TEST_CACHE,
    PACKAGES.toSorted().join(' '),
  ],
  [/^(image-families|kubernetes-images)\//, 'test/long/image-families/install.sh'],
  [/^images\//, 'test/long/images/install.sh'],
  [
    /^(course\/|identity\/keycloak\/|setup\/browser\.)/,
    'test/fixtures/identity/install-keycloak.sh',
  ],
  [/^kubernetes-helper\/manual\./, IMAGES, 'atelier', 'sessions'],
  [/^kubernetes\/site\./, IMAGES, 'atelier', 'sessions', LAST_RELEASE.commit],
  [
    /^limits\//,
    'test/fixtures/hosts/debian-root.sh',
    TEST_CACHE,
    OF_LIMITS.join(' '),
    '',
    'trixie',
  ],
  [/^mail\/postfix\./, 'test/long/mail/install-postfix.sh'],
  [
    /^(maintenance\/reboots\.|recovery\/)/,
    'test/fixtures/hosts/debian-root.sh',
    TEST_CACHE,
    'python3 r-base-core',
    'nftables openssh-server postgresql',
  ],
  [/^notebooks\//, 'test/long/notebooks/download-wheels.js'],
  [/^notebooks\/(server-extensions|assignments)\./, 'test/long/notebooks/install-extensions.js'],
  [/^notebooks\/(kernels|which-python)\./, 'test/long/notebooks/install-conda.sh'],
  [/^notebooks\/python-versions\./, 'test/long/notebooks/install-pythons.sh'],
  [/^notebooks\/pixi\./, 'test/fixtures/conda.sh', join(TEST_CACHE, 'pixi'), 'pixi=0.69'],
  [/^notebooks\/project-tools\./, 'test/long/notebooks/install-project-tools.sh'],
  [/^notebooks\/sweeps\./, 'test/long/notebooks/install-snakemake.sh'],
  [
    /^proxy\//,
    'test/fixtures/conda.sh',
    join(TEST_CACHE, 'installers'),
    ...'python=3.11 pip conda micromamba py-rattler<0.31 postgresql=17'.split(' '),
  ],
  [/^publishing\//, 'test/long/publishing/install.sh'],
  [/^reports\//, 'test/long/reports/install-python.sh'],
  [
    /^(rstudio\/everyday|slurm\/login-node)\./,
    'test/fixtures/conda.sh',
    join(TEST_CACHE, 'r-4.4'),
    'r-base=4.4',
  ],
  [
    /^(limits\/container\.|reports\/|rstudio\/(newest-r|reports)\.)/,
    'test/long/rstudio/install-newest-r.js',
  ],
  [
    /^setup\/interrupted\./,
    'test/fixtures/hosts/debian-root.sh',
    TEST_CACHE,
    '',
    OF_SETUP.join(' '),
    'trixie',
  ],
  [
    /^slurm\/login-node\./,
    'test/fixtures/conda.sh',
    join(TEST_CACHE, 'dask'),
    'python=3.12',
    'dask-core',
    'distributed',
    'dask-jobqueue',
  ],
  [/^(image-families\/slurm\.|slurm-site\/)/, 'test/long/slurm-site/install.sh'],
  [/^image-families\/slurm\./, 'test/long/image-families/convert.sh'],
  [/^(setup\/interrupted\.|systems\/)/, 'test/long/systems/install.sh'],
  [/^systems\/rpm/, 'test/long/systems/build-rpms.sh'],
  [/^systems\/rpm\./, 'test/fixtures/hosts/debian-root.sh', TEST_CACHE, RPM_HOST.join(' ')],
  [/^teams\/rstudio\./, 'test/fixtures/conda.sh', join(TEST_CACHE, 'renv'), 'r-base=4.4', 'r-renv'],
]

/** Returns the commands that must run before these long tests. Each is a script with its arguments. */
export function preparationsFor(files: readonly string[]): readonly (readonly string[])[] {
  const paths = files.map((file) => file.replace('test/long/', ''))
  return PREPARATIONS.filter(([tests]) => paths.some((path) => tests.test(path))).map(
    ([, ...command]) => command,
  )
}
