import { type NeedName, NEEDS } from '../fixtures/needs.ts'

/**
 * What all tests of a file or folder need. A path below test/ counts for all files that begin with it. If the machine lacks
 * a need, the runner skips these files and reports why. A single test of another file uses `needs()` instead.
 */
export const FILE_NEEDS: Readonly<Record<string, readonly NeedName[]>> = {
  'e2e/access/': ['accounts'],
  'e2e/configuration/limits': ['cgroups'],
  'e2e/full-disk': ['mounts'],
  'e2e/ides/jupyterlab': ['r'],
  'e2e/other-users': ['accounts'],
  'e2e/privileges': ['accounts'],
  'e2e/shared-apps': ['accounts'],
  'e2e/sign-in': ['accounts'],
  'fixtures/identity/accounts': ['accounts'],
  'long/apps/check': ['desktop'],
  'long/apps/desktop': ['desktop', 'accounts', 'ss'],
  'long/apps/examples': ['network', 'webApps'],
  'long/apps/private-ports': ['accounts', 'network'],
  'long/apps/real-checks': ['network', 'webApps'],
  'long/apps/slurm': ['desktop', 'slurm'],
  'long/balancers/': ['balancers'],
  'long/browser/first-steps': ['accounts'],
  'long/browser/shiny': ['r', 'webApps'],
  'long/browser/web-apps': ['webApps'],
  'long/chaos': ['network', 'balancers', 'faketime', 'bindfs'],
  'long/chart/': ['kubernetes'],
  'long/chart/registry': ['registry'],
  'long/cluster/balancers': ['network', 'balancers'],
  'long/cluster/dead-links': ['network', 'balancers'],
  'long/cluster/network': ['network'],
  'long/cluster/node-without-service': ['network', 'balancers'],
  'long/cluster/rolling-': ['network', 'nginx'],
  'long/gpus/': ['cgroups'],
  'long/grid-engine/': ['gridEngine', 'accounts'],
  'long/grid-engine/same-job': ['r'],
  'long/helm/': ['helm'],
  'long/identity/': ['accounts', 'nginx'],
  'long/identity/directory': ['systemd', 'network'],
  'long/installation/': ['systemd', 'network'],
  'long/installation/release': ['helm'],
  'long/jobs/ended': ['accounts', 'cgroups', 'r'],
  'long/jobs/same-job': ['accounts', 'r'],
  'long/kubernetes-jobs/same-job': ['accounts', 'r'],
  'long/kubernetes': ['kubernetes'],
  'long/kubernetes-helper/manual': ['systemd', 'network'],
  'long/kubernetes/ssh': ['ssh'],
  'long/nfs/homes': ['nfs'],
  'long/nfs/ide-files': ['accounts', 'r'],
  'long/notebooks/': ['accounts'],
  'long/operations/cluster-doctor': ['network'],
  'long/operations/doctor-own-server': ['accounts'],
  'long/operations/doctor-slurm': ['slurm'],
  'long/operations/nginx-upstreams': ['network', 'nginx'],
  'long/operations/prometheus': ['prometheus'],
  'long/other-browsers/': ['accounts', 'r'],
  'long/other-browsers/firefox': ['firefox'],
  'long/other-browsers/webkit': ['webkit'],
  'long/rstudio/cluster': ['slurm'],
  'long/rstudio/everyday': ['knitting', 'webApps'],
  'long/rstudio/open-ports': ['accounts', 'ss'],
  'long/rstudio/reports': ['knitting'],
  'long/server/many-': ['accounts'],
  'long/server/unit': ['systemd'],
  'long/services/tls': ['network'],
  'long/sessions/vscode-extensions': ['accounts'],
  'long/sign-in/first-accounts': ['accounts'],
  'long/sign-in/launcher': ['accounts'],
  'long/sign-in/leaving': ['accounts'],
  'long/sign-in/login': ['accounts'],
  'long/sign-in/pages': ['accounts'],
  'long/slurm-jobs/': ['slurm'],
  'long/slurm-site/': ['slurm', 'slurmSite', 'accounts'],
  'long/slurm-site/modules': ['ss'],
  'long/slurm-site/same-job': ['r'],
  'long/slurm/': ['slurm'],
  'long/slurm/accounting': ['slurmAccounting'],
  'long/slurm/batch-scripts': ['slurmAccounting', 'accounts'],
  'long/ssh/': ['ssh', 'terminals'],
  'long/ssh/access': ['accounts', 'shells'],
  'long/ssh/local': ['nginx'],
  'long/ssh/login': ['nginx'],
  'long/ssh/slurm': ['slurm'],
  'long/ssh/twin': ['accounts', 'shells', 'sshTools'],
  'long/static-files/jupyter': ['accounts'],
  'long/tour/': ['systemd', 'network'],
  'long/upgrade/slurm': ['slurm'],
  'long/slurm/ended': ['accounts', 'cgroups', 'r'],
  'long/slurm/same-job': ['accounts', 'r'],
  'long/upgrade/users': ['accounts'],
  'monitoring/doctor/identity-provider': ['accounts'],
  'monitoring/doctor/user-faults': ['accounts'],
  'system/leave-root': ['accounts'],
}

/** Returns the needs of a test file together with those of its single tests, whose calls of `needs()` are in its text. */
export function needsIn(file: string, text: string): readonly NeedName[] {
  const calls = text.match(/\bneeds\('[^)]*\)/g) ?? []
  const named = calls.flatMap((call) => call.match(/\w+(?=')/g) ?? [])
  return [...needsOf(file), ...named.filter((name): name is NeedName => name in NEEDS)]
}

/** Returns the needs of a test file, whose path begins with test/. */
export function needsOf(file: string): readonly NeedName[] {
  return Object.entries(FILE_NEEDS).flatMap(([path, names]) =>
    file.startsWith(`test/${path}`) ? names : [],
  )
}
