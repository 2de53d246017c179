const inside = (folder: string, names: string) => names.split(/\s+/).map((name) => folder + name)

/** The code whose defects would cost users their work or privacy. `npm run mutate` takes the name of an area. */
export const DECIDING_CODE: Readonly<Record<string, readonly string[]>> = {
  access: [
    ...inside(
      'src/auth/',
      `account-access.ts api-token.ts api-tokens.ts app-passes.ts arrivals.ts bearer.ts clients.ts credentials.ts
       epoch-fence.ts accounts/ page-keys.ts roles/ session-access.ts sign-ins.ts sign-outs.ts token-connections.ts users/
       openid/identity.ts openid/logout-token.ts openid/refusals.ts openid/renew-claims.ts saml/assertion.ts saml/response.ts`,
    ),
    'src/api/others.ts',
    'src/gateway/proxy/route.ts',
    'src/sessions/web-apps/app-sharing.ts',
    'src/sessions/run-as.ts',
  ],
  teams: inside(
    'src/teams/',
    'reconcile-teams.ts team.ts teams.ts folder/acl.ts folder/entry-step.ts',
  ),
  audit: ['src/audit/', 'src/auth/audited-access.ts'],
  credentials: inside(
    'src/credentials/',
    'credentials.ts run-keys.ts connections/ issuer/ secrets/',
  ),
  sessions: inside(
    'src/sessions/',
    `next-step.ts reconcile-sessions.ts idle/idle-sessions.ts idle/idle-watch.ts external/next-external-step.ts
     helper/next-helper-step.ts server-failures.ts start-failure.ts`,
  ),
  jobs: [
    ...inside(
      'src/jobs/reconcile/',
      'next-job-step.ts job-steps.ts job-runs.ts reconcile-jobs.ts rescue-jobs.ts submit-again-within.ts',
    ),
    'src/launcher/plugins/kit/batch/verdict.ts',
  ],
  'take-back': [
    ...inside(
      'src/jobs/take-back/',
      'job-copy.ts job-orphans.ts orphan-job-step.ts take-back-jobs.ts',
    ),
    'src/sessions/take-back/',
    'src/launcher/row-copies.ts',
    'src/nodes/take-over.ts',
  ],
  'ssh-resumption': [
    ...inside(
      'src/ides/ssh/',
      'protocol.ts resumable-stream.ts front/connections.ts front/front.ts',
    ),
    ...inside('src/cli/ssh/proxy/', 'proxy.ts server.ts'),
    'src/auth/ssh-access.ts',
  ],
  'file-moves': inside(
    'src/files/',
    'bin.ts changes.ts copy-tree.ts destination.ts drafts.ts relocation.ts',
  ),
  schedules: [
    'src/jobs/schedules/',
    ...inside('src/database/stores/', 'jobs/tick-statement.ts auth/end-credentials.ts'),
  ],
}
