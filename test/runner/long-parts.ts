/**
 * The parts of the long tests, and the code that each of them tests. A path counts for all files that begin with it. Each
 * part is also the folder of its name in test/long/.
 */
export const LONG_PARTS: Readonly<Record<string, readonly string[]>> = {
  browser: ['src/web/', 'src/gateway/web-apps'],
  chaos: ['test/chaos/'],
  chart: ['Dockerfile', 'docker/', 'helm/', 'test/fixtures/kubernetes/'],
  cluster: ['cluster/', 'nginx/', 'src/gateway/', 'src/node/', 'src/nodes/'],
  failover: [
    'src/config/database-url.ts',
    'src/database/primary-watch.ts',
    'src/database/server',
    'test/fixtures/postgres/replicated-database.ts',
  ],
  files: ['src/api/files/', 'src/files/', 'src/web/files/'],
  'grid-engine': ['src/launcher/plugins/grid-engine/'],
  identity: ['src/audit/', 'src/auth/', 'src/web/users/', 'test/fixtures/identity/'],
  installation: ['build.js', 'deb/', 'docs/install-', 'src/sessions/ides/install/', 'systemd/'],
  'job-pages': ['src/web/jobs/', 'src/web/output/', 'src/web/schedules/'],
  jobs: ['src/jobs/', 'src/launcher/'],
  kubernetes: [
    'src/launcher/agent/',
    'src/launcher/plugins/kubernetes/',
    'src/sessions/external/',
    'test/fixtures/kubernetes/',
  ],
  'kubernetes-helper': ['docs/kubernetes.md', 'src/sessions/helper/'],
  'kubernetes-jobs': [
    'src/launcher/plugins/kubernetes/job',
    'src/launcher/plugins/kubernetes/start-pod.sh',
  ],
  'kubernetes-load': [
    'src/launcher/plugins/kubernetes/submission.ts',
    'src/launcher/plugins/kubernetes/watched.ts',
  ],
  'kubernetes-site': [
    'src/launcher/plugins/kubernetes/chores.ts',
    'src/launcher/plugins/kubernetes/home-volume.ts',
    'src/launcher/plugins/kubernetes/kept-output.ts',
    'src/launcher/plugins/kubernetes/pod-mounts.ts',
  ],
  nfs: [
    'src/jobs/output/storage.ts',
    'src/launcher/plugins/kit/batch/silent-homes.ts',
    'src/launcher/plugins/kit/process-files.ts',
    'src/monitoring/doctor/users/home',
    'test/fixtures/nfs/',
  ],
  notebooks: ['src/sessions/ides/environments/', 'src/sessions/ides/jupyter/'],
  operations: [
    'prometheus/',
    'src/cli/watch-upstreams.ts',
    'src/database/restore.ts',
    'src/gateway/nginx.ts',
    'src/monitoring/',
    'src/supervisor/backup',
    'src/supervisor/restore.ts',
  ],
  rstudio: ['src/sessions/ides/rstudio/', 'src/sessions/workspace-saves.ts'],
  server: ['src/api/', 'src/auth/', 'src/launcher/conformance/', 'src/system/'],
  services: [
    'src/gateway/certificate-pair.ts',
    'src/gateway/live-certificate.ts',
    'src/gateway/redirects.ts',
    'src/supervisor/start-cluster.ts',
  ],
  sessions: ['src/sessions/'],
  'sign-in': ['src/api/sign-in/', 'src/auth/users/', 'src/system/pam/', 'src/web/sign-in/'],
  slurm: ['src/jobs/batch/', 'src/launcher/plugins/slurm/'],
  'slurm-jobs': ['src/launcher/plugins/kit/batch'],
  'slurm-site': [
    'src/launcher/plugins/slurm/images.ts',
    'src/launcher/plugins/slurm/scripts/enter-container.sh',
    'src/launcher/plugins/slurm/scripts/site-setup.sh',
    'src/launcher/plugins/slurm/site.ts',
    'src/monitoring/doctor/slurm/',
    'src/sessions/ides/environments/container-python.sh',
  ],
  'static-files': [
    'src/gateway/ide-files/',
    'src/sessions/ides/jupyter/atelier_jupyter/static_files.py',
    'src/sessions/ides/static-files/',
    'src/sessions/ides/vscode/static-files.js',
  ],
  'take-back': [
    'src/database/stores/check-store.ts',
    'src/database/stores/job-take-back.ts',
    'src/database/stores/session-take-back.ts',
    'src/jobs/job-orphans.ts',
    'src/jobs/take-back-jobs.ts',
    'src/launcher/row-copies.ts',
    'src/sessions/orphan-step.ts',
    'src/sessions/session-orphans.ts',
  ],
  upgrade: ['src/database/', 'src/supervisor/', 'test/fixtures/releases/'],
}

/**
 * Returns the part with the most files in the newest commit that changed any part. `commits` lists the files of each commit,
 * newest first. CI does not know where a submission begins, but its commits are the newest. So if a submission has changed
 * any parts, the result is one of them.
 */
export function changedPart(commits: readonly (readonly string[])[]): string | undefined {
  for (const files of commits) {
    const parts = files.flatMap(partsOf)
    const count = (part: string) => parts.filter((each) => each === part).length
    const [most] = [...new Set(parts)].toSorted((a, b) => count(b) - count(a))
    if (most !== undefined) return most
  }
  return undefined
}

/** Returns the parts with the longest path that matches a file. */
function partsOf(file: string): readonly string[] {
  const matches = Object.entries(LONG_PARTS).flatMap(([part, paths]) =>
    [`test/long/${part}/`, ...paths]
      .filter((path) => file.startsWith(path))
      .map(({ length }) => ({ part, length })),
  )
  const longest = Math.max(...matches.map(({ length }) => length))
  return matches.filter(({ length }) => length === longest).map(({ part }) => part)
}
