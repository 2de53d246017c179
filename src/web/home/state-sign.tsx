import {
  IconAlertTriangle,
  IconCircleCheck,
  IconCircleDashed,
  IconCircleOff,
  IconCloudOff,
  IconMoon,
  IconPlayerPause,
  IconPlayerStop,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { SessionState } from '../../sessions/session.ts'
import { Sign, type SignLook } from '../shell/sign.tsx'

const LOOKS: Readonly<Record<SessionState | 'Suspended', SignLook>> = {
  Starting: { icon: IconCircleDashed, tone: 'busy' },
  Active: { icon: IconCircleCheck, tone: 'good' },
  Idle: { icon: IconMoon, tone: 'quiet' },
  Suspended: { icon: IconPlayerPause, tone: 'warn' },
  Lost: { icon: IconCloudOff, tone: 'bad' },
  Stopping: { icon: IconPlayerStop, tone: 'warn' },
  Stopped: { icon: IconCircleOff, tone: 'quiet' },
  Failed: { icon: IconAlertTriangle, tone: 'bad' },
}

export function StateSign({ state }: { state: keyof typeof LOOKS }): ReactNode {
  return <Sign look={LOOKS[state]} word={state} />
}
