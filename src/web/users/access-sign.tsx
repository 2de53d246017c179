import {
  IconAlertTriangle,
  IconArchive,
  IconBook,
  IconCircleCheck,
  IconCircleOff,
  IconClockOff,
  IconHelpCircle,
  IconLock,
} from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { UserJson } from '../../api/users/user-json.ts'
import { Sign, type SignLook } from '../shell/sign.tsx'

const LOOKS: Readonly<Record<UserJson['access'], SignLook & { readonly word: string }>> = {
  admitted: { word: 'User', icon: IconCircleCheck, tone: 'good' },
  locked: { word: 'Locked', icon: IconLock, tone: 'bad' },
  'other-account': { word: 'Other account', icon: IconAlertTriangle, tone: 'warn' },
  denied: { word: 'Ended by provider', icon: IconCircleOff, tone: 'quiet' },
  expired: { word: 'Expired', icon: IconClockOff, tone: 'quiet' },
  refused: { word: 'Refused', icon: IconCircleOff, tone: 'quiet' },
  reader: { word: 'Only reads', icon: IconBook, tone: 'quiet' },
  former: { word: 'Former user', icon: IconArchive, tone: 'quiet' },
  unknown: { word: 'Unknown', icon: IconHelpCircle, tone: 'warn' },
}

const UNCONFIRMED = { icon: IconAlertTriangle, tone: 'warn' } as const

export function AccessSign({
  user,
}: {
  user: Pick<UserJson, 'access' | 'role' | 'warning'>
}): ReactNode {
  const look = LOOKS[user.access]
  const word = user.role === 'administrator' ? 'Administrator' : look.word
  if (user.warning) return <Sign look={UNCONFIRMED} word={`${word}, unconfirmed`} />
  return <Sign look={look} word={word} />
}
