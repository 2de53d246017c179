import {
  IconAlertTriangle,
  IconCircleCheck,
  IconCircleDashed,
  IconCircleOff,
  IconCloudOff,
  IconHandStop,
  IconHourglass,
  IconMoon,
  IconPlayerPause,
  IconPlayerPlay,
  IconPlayerStop,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { JobState } from '../../jobs/workbench-job.ts'
import type { SessionState } from '../../placement/session-state.ts'
import { Sign, type SignLook } from '../shell/sign.tsx'

/** The states of sessions and of jobs. */
export const STATE_LOOKS: Readonly<Record<SessionState | JobState, SignLook>> = {
  Starting: { icon: IconCircleDashed, tone: 'busy' },
  Active: { icon: IconCircleCheck, tone: 'good' },
  Idle: { icon: IconMoon, tone: 'quiet' },
  Suspended: { icon: IconPlayerPause, tone: 'warn' },
  Lost: { icon: IconCloudOff, tone: 'bad' },
  Stopping: { icon: IconPlayerStop, tone: 'warn' },
  Stopped: { icon: IconCircleOff, tone: 'quiet' },
  Failed: { icon: IconAlertTriangle, tone: 'bad' },
  Pending: { icon: IconHourglass, tone: 'quiet' },
  Running: { icon: IconPlayerPlay, tone: 'busy' },
  Finished: { icon: IconCircleCheck, tone: 'good' },
  Killed: { icon: IconHandStop, tone: 'warn' },
  Canceled: { icon: IconCircleOff, tone: 'quiet' },
}

export function StateSign({ state }: { state: keyof typeof STATE_LOOKS }): ReactNode {
  return <Sign look={STATE_LOOKS[state]} word={state} />
}
