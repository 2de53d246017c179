import { Badge, Button, Menu } from '@mantine/core'
import {
  IconBrandGit,
  IconBrandVscode,
  IconChevronDown,
  IconCircleLetterR,
  IconFolder,
  IconGitBranch,
  IconUsers,
  type Icon,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { ProjectJson } from '../../api/files/project-json.ts'
import type { ProjectKind } from '../../api/projects/project.ts'
import { type BuiltInIde, IDE_TITLES } from '../../config/ide-names.ts'
import type { SessionView } from '../api/session-view.ts'
import { ideTitle } from '../ides/ide-title.ts'
import { useOpenIn } from '../settings/use-open-in.ts'
import { Ago } from '../shell/ago.tsx'
import { IconButton, SmallButton } from '../shell/buttons.tsx'
import { Hint, RowName } from '../shell/texts.ts'
import { KIND_WORDS } from './project-words.ts'
import styles from './projects.module.css'

const ICONS: Readonly<Record<ProjectKind, Icon>> = {
  rstudio: IconCircleLetterR,
  vscode: IconBrandVscode,
  jupyter: IconFolder,
  git: IconBrandGit,
  team: IconUsers,
}

/** A project with buttons for the IDEs that can open it. */
export function ProjectRow({
  project,
  shown,
  ides,
  running,
  now,
  onOpen,
}: {
  project: ProjectJson
  /** The path to show. */
  shown: string
  /** The IDEs that can open it, best match first. */
  ides: readonly BuiltInIde[]
  /** The session in which the project is already open. */
  running: SessionView | undefined
  now: number
  onOpen: (ide: BuiltInIde) => void
}): ReactNode {
  const { name, kind, branch, lastUsedAt } = project
  const Picture = ICONS[kind]
  return (
    <li className={styles['project']}>
      <Picture size={22} stroke={1.6} aria-hidden className={styles['icon']} />
      <div className={styles['what']}>
        <RowName>{name}</RowName>
        {branch !== null && (
          <Badge
            variant="outline"
            color="gray"
            c="var(--mantine-color-text)"
            tt="none"
            fw={500}
            leftSection={<IconGitBranch size={12} aria-label="branch" />}
            title={`Git branch ${branch}`}
            className={styles['branch'] ?? ''}
          >
            {branch}
          </Badge>
        )}
        <Hint title={project.path}>{shown}</Hint>
      </div>
      <Hint className={styles['used']}>
        {KIND_WORDS[kind]}
        {lastUsedAt !== null && (
          <>
            , <Ago time={lastUsedAt} now={now} />
          </>
        )}
      </Hint>
      <div className={styles['open']}>
        <OpenButtons name={name} ides={ides} running={running} onOpen={onOpen} />
      </div>
    </li>
  )
}

function OpenButtons({
  name,
  ides,
  running,
  onOpen,
}: {
  name: string
  ides: readonly BuiltInIde[]
  running: SessionView | undefined
  onOpen: (ide: BuiltInIde) => void
}): ReactNode {
  const openIn = useOpenIn()
  const [first, ...others] = ides
  if (running !== undefined) {
    return (
      <Button
        component="a"
        href={running.url}
        {...openIn}
        size="compact-md"
        fz="sm"
        aria-label={`Continue in ${ideTitle(running)}: ${name}`}
      >
        Continue in {ideTitle(running)}
      </Button>
    )
  }
  if (first === undefined) return null
  return (
    <>
      <SmallButton
        onClick={() => onOpen(first)}
        aria-label={`Open in ${IDE_TITLES[first]}: ${name}`}
      >
        Open in {IDE_TITLES[first]}
      </SmallButton>
      {others.length > 0 && (
        <Menu position="bottom-end">
          <Menu.Target>
            <IconButton aria-label={`Open ${name} in another IDE`} title="Open in another IDE">
              <IconChevronDown size={18} />
            </IconButton>
          </Menu.Target>
          <Menu.Dropdown>
            {others.map((ide) => (
              <Menu.Item key={ide} onClick={() => onOpen(ide)}>
                Open in {IDE_TITLES[ide]}
              </Menu.Item>
            ))}
          </Menu.Dropdown>
        </Menu>
      )}
    </>
  )
}
