/** `npm test` runs the quick tests, `npm run test:e2e` the end-to-end ones, and `npm run test:long` the long ones. */
export type Suite = 'quick' | 'e2e' | 'long'

/**
 * The end-to-end tests. A path below test/ counts for all files that begin with it. Besides those of a whole Atelier, these are
 * the slow tests of one subject, which stay beside its quick ones. Most start real Python, R, IDEs or Launchers many times.
 */
export const E2E_TESTS: readonly string[] = [
  'browser/',
  'e2e/',
  'auth/credential-rule.',
  'cluster/udp.',
  'database/embedded/embedded.',
  'environments/environments.',
  'environments/group-packages.',
  'environments/project-r.',
  'environments/projects.',
  'environments/rebuild.',
  'ides/install/ide-file.',
  'ides/install/install-ide.',
  'ides/install/updates.',
  'ides/jupyter-changes.',
  'ides/protections.',
  'ides/real-ides.',
  'jobs/command/job-command.',
  'jobs/like-by-hand.',
  'jobs/named-environment.',
  'launcher/plugins/kit/batch-script.',
  'launcher/service/odd-plugins.',
  'launcher/service/plugin-process.',
  'launcher/service/survival.',
  'monitoring/doctor/server-faults.',
  'teams/folder.',
]

/** Returns the suite of a test file, whose path begins with test/. */
export function suiteOf(file: string): Suite {
  if (file.startsWith('test/long/')) return 'long'
  return E2E_TESTS.some((path) => file.startsWith(`test/${path}`)) ? 'e2e' : 'quick'
}
