// Words that the pages and the command line share.
import { FRAMEWORK_TITLES, type Framework } from '../../ides/apps/published/published-run.ts'
import { EVERYBODY } from '../../publications/audience.ts'
import type { Form } from '../../publications/publication.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'
import type { PublicationJson, VersionJson } from './publication-json.ts'
import type { PreviewJson } from './publish.ts'

const FORM_WORDS = { pages: 'Web page', notebook: 'Notebook', file: 'File', app: 'App' } as const
const APP_STATES = { awake: 'Awake', starting: 'Waking', asleep: 'Asleep' } as const

export function kindWords(form: Form, framework?: Framework | null): string {
  return framework == null ? FORM_WORDS[form] : `App (${FRAMEWORK_TITLES[framework]})`
}

export function versionWords({ form, app, hasCode }: VersionJson): string {
  return hasCode ? 'Notebook with code' : kindWords(form, app?.framework)
}

/** Names the kind of a version, and the secrets and live paths of an app. */
export function choiceWords(version: VersionJson): string {
  const { secrets = [], live = [] } = version.app ?? {}
  const lists = Object.entries({ secrets, live }).filter(([, names]) => names.length > 0)
  return [
    versionWords(version),
    ...lists.map(([what, names]) => `${what}: ${names.join(', ')}`),
  ].join('; ')
}

/** Says what a colleague gets with a publication. */
export function offerWords({ owner, current, offer }: PublicationJson): string {
  const secrets = current?.app?.secrets.join(', ')
  return [
    `It keeps its address and its readers: ${readerWords(offer?.readers ?? [])}.`,
    offer?.hasSchedule && `The schedule of ${owner} then updates it no more.`,
    current?.app &&
      `The app then runs as your account and can use all your files, so read its code first. For its environment and live data, you need access to ${current.source}.`,
    secrets && `It gets your secrets ${secrets}.`,
  ]
    .filter(Boolean)
    .join(' ')
}

export function stateWord({ closed, current, managed }: PublicationJson): string {
  if (closed !== null) return 'Closed'
  if (managed?.next) return 'Starting'
  if (current === null) return managed?.problem ? 'Failed' : 'No version yet'
  if (managed?.crash && managed.state === 'asleep') return 'Failed'
  if (managed?.problem && current.form !== 'app') return 'Outdated'
  return managed?.state ? APP_STATES[managed.state] : 'Live'
}

export function readerWords(readers: readonly string[]): string {
  if (readers.includes(EVERYBODY)) return 'everybody who is signed in'
  return readers.join(', ') || 'only the owner'
}

/** Reads names that are separated by commas or semicolons. The names of groups may have spaces. */
export function parseNames(text: string): readonly string[] {
  return [
    ...new Set(
      text
        .split(/[,;\n]/)
        .map((name) => name.trim())
        .filter(Boolean),
    ),
  ]
}

/** Says what is copied, and how an app finds its data. */
export function copyWords({
  form,
  fileCount,
  bytes,
  folder,
  live,
}: Omit<PreviewJson, 'existing'>): readonly string[] {
  const copied = `Copies ${formatCount(fileCount, 'file')} (${formatBytes(bytes)}) from ${folder}. An edit goes live only when you publish again.`
  if (form !== 'app') return [copied]
  return [
    copied,
    'The app runs as your account, in a read-only copy of this folder. Relative paths lead to the copy. Absolute paths and $ATELIER_PROJECT lead to your current files.',
    ...(live.length > 0 ? [`Not copied, but used where they are: ${live.join(', ')}.`] : []),
  ]
}
