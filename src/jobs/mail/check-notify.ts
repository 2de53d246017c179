import type { LiveConfig } from '../../config/live-config.ts'
import { addressOf, NO_ADDRESS, NO_MAIL, readerProblem } from '../../deliveries/mail/addresses.ts'
import type { MailStore } from '../../deliveries/mail/mail.ts'
import { AtelierError } from '../../errors.ts'
import { hasDocument } from '../requests/job-result.ts'
import type { JobRequest } from '../workbench-job.ts'

interface NotifyDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly store: Pick<MailStore, 'settingsOf'>
}

/** Throws BAD_REQUEST if the cluster would not send what a request asks for. */
export async function checkNotify(
  deps: NotifyDeps,
  user: string,
  request: JobRequest,
): Promise<void> {
  if (request.notify === undefined) return
  const problem = await problemOf(deps, user, request)
  if (problem !== undefined) throw new AtelierError('BAD_REQUEST', problem)
}

/** Returns the problem after the name of its field, as in `notify.mail: …`. */
async function problemOf(
  { live: { config }, store }: NotifyDeps,
  user: string,
  { notify = {}, kind, webhook }: JobRequest,
): Promise<string | undefined> {
  const { mail = false, documentTo = [], files = [], webhookFormat } = notify
  if (webhookFormat !== undefined && webhook === null)
    return `notify.webhookFormat: The format ${webhookFormat} needs the URL of a webhook.`
  if (files.length > 0 && documentTo.length === 0)
    return 'notify.documentTo: Name the readers that get these files.'
  if (!mail && documentTo.length === 0) return undefined
  if (config.mail.host === undefined)
    return `notify.${documentTo.length > 0 ? 'documentTo' : 'mail'}: ${NO_MAIL}`
  if (mail && addressOf(user, (await store.settingsOf(user)).email, config) === undefined)
    return `notify.mail: ${NO_ADDRESS}`
  if (documentTo.length > 0 && !hasDocument(kind) && files.length === 0)
    return 'notify.files: Only reports and notebooks have a document to send. Name the files for the readers.'
  const [problem] = documentTo.flatMap((reader) => readerProblem(reader, config) ?? [])
  return problem && `notify.documentTo: ${problem}`
}
