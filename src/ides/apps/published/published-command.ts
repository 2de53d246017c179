import { PRIVATE_PORT_VARIABLE } from '../../../launcher/service/job.ts'
import type { IdeCommand, IdeContext } from '../../ide.ts'
import { sessionScript } from '../../session-script.ts'
import type { FrontSettings } from '../front/protocol.ts'
import type { Framework, PublishedRun } from './published-run.ts'

/** The paths that run the code of an app, if its page does not. */
const TRIAL_PATHS: Partial<Record<Framework, string>> = {
  streamlit: '/_stcore/script-health-check',
}

/** Voilà would start a kernel for its page, and others would run the whole app twice for its first visitor. */
const QUICK_PATH = '/favicon.ico'

/** Returns the command of the session that runs a published app. */
export function publishedCommand(
  context: IdeContext,
  { framework, entry, isTrial }: PublishedRun,
  base: Pick<FrontSettings, 'title' | 'hasOwnNetwork'> & { readonly command: string },
): IdeCommand {
  const { command, ...front } = base
  const settings: FrontSettings = {
    ...front,
    sessionId: context.sessionId,
    isDesktop: false,
    prefix: '',
    readyPath: isTrial ? (TRIAL_PATHS[framework] ?? '/') : QUICK_PATH,
    published: { folder: context.folder ?? context.home, isTrial },
  }
  return {
    script: sessionScript('ides/apps/published/published.sh', context, {
      GIVEN_SETTINGS: JSON.stringify(settings),
      GIVEN_FRAMEWORK: framework,
      GIVEN_ENTRY: entry,
      GIVEN_COMMAND: command,
      GIVEN_IS_TRIAL: String(isTrial),
    }),
    environment: { [PRIVATE_PORT_VARIABLE]: '' },
  }
}
