import type { LiveConfig } from '../../config/live-config.ts'
import { addressOf, NO_ADDRESS, NO_MAIL, readerProblem } from '../../deliveries/mail/addresses.ts'
import type { MailStore } from '../../deliveries/mail/mail.ts'
import { AtelierError } from '../../errors.ts'
import { hasDocument } from '../job-result.ts'
import type { JobRequest } from '../workbench-job.ts'

interface NotifyParts {
  readonly live: Pick<LiveConfig, 'config'>
  readonly store: Pick<MailStore, 'settingsOf'>
  /** Returns the nodes up to release d754dba8 that may still get work. */
  readonly olderNodes: () => Promise<readonly string[]>
}

/** Throws BAD_REQUEST if the cluster would not send what a request asks for, or would ignore the parameters of its notebook. */
export async function checkNotify(
  parts: NotifyParts,
  user: string,
  request: JobRequest,
): Promise<void> {
  const { notify, kind, args } = request
  if (notify === undefined && (kind !== 'notebook' || args.length === 0)) return
  const problem = await problemOf(parts, user, request)
  if (problem !== undefined) throw new AtelierError('BAD_REQUEST', `notify: ${problem}`)
  const older = await parts.olderNodes()
  if (older.length === 0) return
  const what = notify ? 'mail and chat' : 'the parameters of a notebook'
  throw new AtelierError(
    'BAD_REQUEST',
    `These nodes would ignore ${what}: ${older.join(', ')}. An administrator must upgrade or remove them first.`,
  )
}

async function problemOf(
  { live: { config }, store }: NotifyParts,
  user: string,
  { notify = {}, kind, webhook }: JobRequest,
): Promise<string | undefined> {
  const { mail = false, documentTo = [], webhookFormat } = notify
  if (webhookFormat !== undefined && webhook === null)
    return `The format ${webhookFormat} needs the URL of a webhook.`
  if (!mail && documentTo.length === 0) return undefined
  if (config.mail.host === undefined) return NO_MAIL
  if (mail && addressOf(user, (await store.settingsOf(user)).email, config) === undefined)
    return NO_ADDRESS
  if (documentTo.length > 0 && !hasDocument(kind))
    return 'Only reports and notebooks have a document to send.'
  return documentTo.flatMap((reader) => readerProblem(reader, config) ?? [])[0]
}
