import { wireClient } from './subjects/client.ts'
import { wireDashboard } from './subjects/dashboard.ts'
import { wireDisks } from './subjects/disks.ts'
import { wireEvents } from './subjects/events.ts'
import { wireFiles } from './subjects/files.ts'
import { wireGpus } from './subjects/gpus.ts'
import { wireHints } from './subjects/hints.ts'
import { wireHistory } from './subjects/history.ts'
import { wireIdleSessions } from './subjects/idle-sessions.ts'
import { wireJobs } from './subjects/jobs.ts'
import { wireLauncher } from './subjects/launcher.ts'
import { wireMail } from './subjects/mail.ts'
import { wireMaintenance } from './subjects/maintenance.ts'
import { wireNodes } from './subjects/nodes.ts'
import { wireNotices } from './subjects/notices.ts'
import { wireProjects } from './subjects/projects.ts'
import { wireRecovery } from './subjects/recovery.ts'
import { wireSchedules } from './subjects/schedules.ts'
import { wireSessionRuns } from './subjects/session-runs.ts'
import { wireSessions } from './subjects/sessions.ts'
import { wireSignIn } from './subjects/sign-in.ts'
import { wireTeams } from './subjects/teams.ts'
import { wireTokens } from './subjects/tokens.ts'
import { wireUsers } from './subjects/users.ts'
import { wireWebhooks } from './subjects/webhooks.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { SharedServices } from './shared-services.ts'
import type { Subject } from './subject.ts'

/** Gives each subject its dependencies. A new subject needs a file in subjects/ and an entry in `all`. */
export function wireSubjects(opened: OpenedNode, shared: SharedServices) {
  const { signInServices, accounts, clientOf, apiTokens, signInLinks, terms } = shared
  const { sessionServices, sessions, sessionCache, extras, homes } = shared
  const { jobServices, workbenchJobs, runningJobs, jobExtras } = shared
  const { placementServices, gpuPool, links, apiForwarder, launcher } = shared
  const { audit, auditSubject, credentials, hint, stopping, superseded } = shared

  // These subjects also return services for others.
  const recovery = wireRecovery(opened, {
    sessionServices,
    jobServices,
    placementServices,
    launcher,
    audit,
  })
  const sessionSubject = wireSessions(opened, {
    sessions,
    sessionServices,
    jobServices,
    gpuPool,
    extras,
    launcher,
    clientOf,
    hint,
    starts: recovery.starts,
  })
  const teamSubject = wireTeams(opened, { launcher, audit, hint })
  const scheduleSubject = wireSchedules(opened, {
    workbenchJobs,
    jobServices,
    sessionServices,
    placementServices,
    accounts,
    jobExtras,
    launcher,
    audit,
    clientOf,
  })
  const webhooks = wireWebhooks(opened, { workbenchJobs, signInServices })
  const noticeSubject = wireNotices(opened)
  const nodeSubject = wireNodes(opened, {
    sessionServices,
    placementServices,
    runningJobs,
    extras,
    links,
    superseded,
    deadServers: recovery.deadServers,
  })
  const { nodes } = nodeSubject
  const dashboard = wireDashboard(opened, { sessionServices, jobServices, nodes })
  const history = wireHistory(opened, { sessionServices, samples: dashboard.samples })

  // The API document lists the routes in this order.
  const all: readonly Subject[] = [
    wireSignIn(opened, {
      signInServices,
      signInLinks,
      terms,
      launcher,
      apiForwarder,
      audit,
      tickets: credentials.tickets,
    }),
    sessionSubject,
    wireJobs(opened, {
      workbenchJobs,
      jobServices,
      sessionServices,
      placementServices,
      jobExtras,
      launcher,
      stopping,
      hint,
      reconcilers: sessionSubject.reconcilers,
    }),
    wireFiles({ homes, audit, clientOf }),
    teamSubject,
    scheduleSubject,
    webhooks,
    wireMail(opened, {
      jobServices,
      sessionCache,
      placementServices,
      signInServices,
      homes,
      audit,
      hint,
    }),
    wireIdleSessions(opened, { sessions, sessionServices, placementServices, extras }),
    wireSessionRuns(opened, {
      sessions,
      sessionServices,
      gpuPool,
      extras,
      launcher,
      accounts,
      clientOf,
      stopping,
    }),
    wireEvents(opened, {
      sessionServices,
      runningJobs,
      extras,
      jobExtras,
      notices: noticeSubject.notices,
    }),
    wireTokens({ apiTokens }),
    credentials,
    wireClient(opened, { apiTokens }),
    wireLauncher(opened, { launcher, sessionServices, stopping }),
    nodeSubject,
    recovery,
    wireMaintenance(opened, {
      sessions,
      sessionServices,
      jobServices,
      placementServices,
      accounts,
    }),
    wireHints(opened, { sessionServices, jobServices, signInServices, apiTokens }),
    wireGpus(opened, { sessionCache, runningJobs, launcher, nodes }),
    dashboard,
    wireDisks(opened, { homes }),
    history,
    noticeSubject,
    auditSubject,
    wireUsers(opened, {
      signInServices,
      apiTokens,
      sessions,
      workbenchJobs,
      runningJobs,
      launcher,
      schedules: scheduleSubject.schedules,
      pastUse: history.pastUse,
      teams: teamSubject.teams,
    }),
    wireProjects(opened, { homes }),
  ]
  return {
    all,
    notices: noticeSubject.notices,
    ticks: scheduleSubject.ticks,
    webhookAttempts: webhooks.attempts,
  }
}
