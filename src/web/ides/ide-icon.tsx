import { ThemeIcon } from '@mantine/core'
import {
  type Icon,
  IconAppWindow,
  IconBrandVscode,
  IconChartLine,
  IconCircleLetterR,
  IconDeviceDesktop,
  IconFlask2,
  IconMap,
  IconMathFunction,
  IconNotebook,
  IconTerminal2,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { AppJson } from '../../api/sessions/app-json.ts'
import { type BuiltInIde, type IdeName, isBuiltIn } from '../../config/ide-names.ts'
import { useApps } from './use-apps.ts'

const IDE_LOOKS: Readonly<Record<BuiltInIde, { icon: Icon; colour: string }>> = {
  jupyterlab: { icon: IconFlask2, colour: 'orange' },
  'jupyter-notebook': { icon: IconNotebook, colour: 'grape' },
  vscode: { icon: IconBrandVscode, colour: 'blue' },
  rstudio: { icon: IconCircleLetterR, colour: 'cyan' },
}

const APP_ICONS: Readonly<Record<AppJson['icon'], Icon>> = {
  window: IconAppWindow,
  desktop: IconDeviceDesktop,
  terminal: IconTerminal2,
  notebook: IconNotebook,
  chart: IconChartLine,
  map: IconMap,
  math: IconMathFunction,
}

/** The icon of an IDE or app, hidden from screen readers because the name is always beside it. */
export function IdeIcon({ ide, size = 36 }: { ide: IdeName; size?: number }): ReactNode {
  return isBuiltIn(ide) ? (
    <Tile {...IDE_LOOKS[ide]} size={size} />
  ) : (
    <AppIcon name={ide} size={size} />
  )
}

function AppIcon({ name, size }: { name: string; size: number }): ReactNode {
  const app = useApps().data?.find((each) => each.name === name)
  if (app?.iconUrl == null)
    return <Tile icon={APP_ICONS[app?.icon ?? 'window']} colour="teal" size={size} />
  return (
    <img
      src={app.iconUrl}
      alt=""
      width={size}
      height={size}
      style={{ flex: 'none', objectFit: 'contain' }}
    />
  )
}

function Tile({
  icon: Sign,
  colour,
  size,
}: {
  icon: Icon
  colour: string
  size: number
}): ReactNode {
  return (
    <ThemeIcon variant="light" color={colour} size={size} aria-hidden>
      <Sign size={Math.round(size * 0.62)} stroke={1.6} />
    </ThemeIcon>
  )
}
