// Installs nginx, HAProxy, wrk, curl, OpenSSH, network tools, Slurm, Chromium and the tools for images for the benchmarks, if they are missing.
import { spawnSync } from 'node:child_process'

const NEEDED = [
  { program: 'nginx', package: 'nginx-light' },
  { program: 'haproxy', package: 'haproxy' },
  { program: 'wrk', package: 'wrk' },
  { program: 'curl', package: 'curl' },
  { program: 'sshd', package: 'openssh-server' },
  { program: 'ip', package: 'iproute2' },
  { program: 'nft', package: 'nftables' },
  { program: 'slurmctld', package: 'slurmctld' },
  { program: 'slurmd', package: 'slurmd' },
  { program: 'sbatch', package: 'slurm-client' },
  { program: 'munged', package: 'munge' },
  { program: 'chromium', package: 'chromium' },
  ...['skopeo', 'umoci', 'crun', 'zip'].map((name) => ({ program: name, package: name })),
]
// Debian installs nginx in a folder that only root has in PATH.
const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` }

let missing = NEEDED.filter(({ program }) => !isThere(program))
if (missing.length > 0 && process.getuid() === 0 && isThere('apt-get')) {
  say(`installing ${names(missing)} from Debian`)
  apt(['update', '-q'])
  // Prevent the package from starting its service on port 80.
  apt(['install', '-y', '-q', '--no-install-recommends', ...missing.map((each) => each.package)], {
    RUNLEVEL: '1',
  })
  missing = NEEDED.filter(({ program }) => !isThere(program))
}
if (missing.length > 0) {
  const packages = missing.map((each) => each.package).join(' ')
  fail(`${names(missing)} is missing. Install it with: sudo apt-get install ${packages}`)
}

function isThere(program) {
  return spawnSync('sh', ['-c', 'command -v "$0"', program], { env }).status === 0
}

function apt(args, more = {}) {
  const { status, error, stderr } = spawnSync('apt-get', args, {
    env: { ...env, DEBIAN_FRONTEND: 'noninteractive', ...more },
    encoding: 'utf8',
  })
  if (status !== 0) fail(`apt-get ${args.join(' ')}: ${error?.message ?? stderr}`)
}

function names(list) {
  return list.map(({ program }) => program).join(', ')
}

function say(text) {
  process.stderr.write(`Setting up the benchmarks: ${text}\n`)
}

function fail(text) {
  process.stderr.write(`Setting up the benchmarks failed. ${text}\n`)
  process.exit(1)
}
