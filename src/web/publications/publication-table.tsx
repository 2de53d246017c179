import { Anchor, Group } from '@mantine/core'
import {
  IconAlertTriangle,
  IconCircleCheck,
  IconLoader2,
  IconLock,
  IconZzz,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import { readerWords, stateWord, versionWords } from '../../api/publications/publication-words.ts'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'
import { SmallButton } from '../shell/buttons.tsx'
import { Cell, FigureCell, Unknown } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { CardTable } from '../shell/card-table.tsx'
import { CopyButton } from '../shell/copy-button.tsx'
import { Sign, type SignLook } from '../shell/sign.tsx'
import { FinePrint, RowName } from '../shell/texts.ts'
import { manageAddress } from './addresses.ts'

const LOOKS: Readonly<Record<string, SignLook>> = {
  Live: { icon: IconCircleCheck, tone: 'good' },
  Awake: { icon: IconCircleCheck, tone: 'good' },
  Starting: { icon: IconLoader2, tone: 'busy' },
  Waking: { icon: IconLoader2, tone: 'busy' },
  Failed: { icon: IconAlertTriangle, tone: 'bad' },
  Outdated: { icon: IconAlertTriangle, tone: 'warn' },
  Closed: { icon: IconLock, tone: 'warn' },
}

export function PublicationSign({ publication }: { publication: PublicationJson }): ReactNode {
  const word = stateWord(publication)
  return <Sign word={word} look={LOOKS[word] ?? { icon: IconZzz, tone: 'quiet' }} />
}

export function CopyLink({ publication: { url } }: { publication: PublicationJson }): ReactNode {
  return <CopyButton text={new URL(url, window.location.origin).href} label="Copy link" />
}

export function PublicationTable({
  label,
  items,
  showsOwner = false,
  isManaged = false,
}: {
  label: string
  items: readonly PublicationJson[]
  showsOwner?: boolean
  isManaged?: boolean
}): ReactNode {
  const now = useNow(10_000)
  const columns = [
    'Name',
    showsOwner && 'Owner',
    'State',
    'Date',
    isManaged && 'Readers',
    isManaged && 'Visits',
  ]
  return (
    <CardTable label={label} columns={columns} hasActions>
      {items.map((publication) => {
        const { id, name, owner, url, current, mayOpen, managed, closed } = publication
        return (
          <tr role="row" key={id} className={card['row']}>
            <td role="cell" className={card['wide']}>
              {mayOpen && closed === null ? (
                <Anchor href={url} fw={600}>
                  {name}
                </Anchor>
              ) : (
                <RowName>{name}</RowName>
              )}
              <FinePrint>{closed ?? (current && versionWords(current))}</FinePrint>
            </td>
            {showsOwner && <Cell label="Owner">{owner}</Cell>}
            <Cell label="State">
              <PublicationSign publication={publication} />
            </Cell>
            <FigureCell label="Date">
              {current === null ? (
                <Unknown />
              ) : (
                <Ago time={current.ranAt ?? current.createdAt} now={now} />
              )}
            </FigureCell>
            {isManaged && <Cell label="Readers">{readerWords(managed?.readers ?? [])}</Cell>}
            {isManaged && <FigureCell label="Visits">{managed?.visits}</FigureCell>}
            <td role="cell" className={card['wide']}>
              <Group gap={6} justify="flex-end">
                <CopyLink publication={publication} />
                {isManaged && (
                  <SmallButton
                    component={Link}
                    href={manageAddress(id)}
                    aria-label={`Manage ${name}`}
                  >
                    Manage
                  </SmallButton>
                )}
              </Group>
            </td>
          </tr>
        )
      })}
    </CardTable>
  )
}
