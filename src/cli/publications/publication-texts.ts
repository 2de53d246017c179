import type { PublicationJson, VersionJson } from '../../api/publications/publication-json.ts'
import {
  offerWords,
  readerWords,
  stateWord,
  versionWords,
} from '../../api/publications/publication-words.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { formatBytes } from '../../system/formats/format-usage.ts'
import { ownCommand } from '../../system/own-command.ts'
import { textTable } from '../print.ts'
import { printable } from './publish.ts'

export function listText(items: readonly PublicationJson[]): string {
  if (items.length === 0)
    return `There are no publications. Create one with: ${ownCommand('publish')}`
  const rows = items.map((publication) => {
    const { id, name, owner, current, managed, offeredTo } = publication
    return [
      id,
      name,
      offeredTo === null ? owner : `${owner}, offered to ${offeredTo}`,
      current ? versionWords(current) : '',
      stateWord(publication),
      current ? dateOf(current) : '',
      String(managed?.visits ?? ''),
      managed ? readerWords(managed.readers) : '',
    ]
  })
  return textTable(['ID', 'NAME', 'OWNER', 'KIND', 'STATE', 'DATE', 'VISITS', 'READERS'], rows)
}

export function showText(
  publication: PublicationJson,
  address: string,
  versions: readonly VersionJson[],
): string {
  const { id, name, owner, current, closed, managed, offeredTo } = publication
  const facts = {
    id,
    name,
    owner,
    address,
    state: closed ?? stateWord(publication),
    kind: current && versionWords(current),
    date: current && dateOf(current),
    command: current?.app?.command,
    live: current?.app?.live.join(', '),
    secrets: current?.app?.secrets.join(', '),
    readers: managed && readerWords(managed.readers),
    visits: managed?.visits.toString(),
    schedule: managed?.schedule,
    offered: publication.offer ? offerWords(publication) : offeredTo,
    problem: managed?.problem?.message,
    crash: managed?.crash?.message,
  }
  const lines = Object.entries(facts).flatMap(([fact, value]) =>
    value ? printable(`${fact.padEnd(9)} ${value}`) : [],
  )
  const rows = versions.map((version) => [
    `${version.number ?? 'next'}${version.id === current?.id ? ' (current)' : ''}`,
    dateOf(version),
    formatBytes(version.bytes),
    version.source ?? `job ${version.job}`,
  ])
  if (rows.length > 0) lines.push('', textTable(['VERSION', 'DATE', 'SIZE', 'SOURCE'], rows))
  return lines.join('\n')
}

function dateOf({ ranAt, createdAt }: VersionJson): string {
  return formatTime(ranAt ?? createdAt)
}
