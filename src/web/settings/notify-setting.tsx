import { Alert, Text } from '@mantine/core'
import { IconBellOff } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'
import {
  requestNotifications,
  type NotificationPermissionResult,
} from '../live/browser-notifications.ts'
import { SwitchSetting } from './switch-setting.tsx'
import { useSettings } from './use-settings.ts'

const PROBLEMS: Readonly<Record<Exclude<NotificationPermissionResult, 'granted'>, string>> = {
  denied:
    'Your browser blocks notifications from this site. Allow them in the browser settings, then turn this on again.',
  dismissed: 'You did not allow notifications. Turn this on again to be asked again.',
  unavailable:
    'This browser cannot show notifications here. They need an address that starts with https.',
}

/** The switch for browser notifications. The browser asks for permission only when the user turns it on. */
export function NotifySetting(): ReactNode {
  const [{ notify }, change] = useSettings()
  const [answer, setAnswer] = useState<NotificationPermissionResult>('granted')
  const turn = async (on: boolean): Promise<void> => {
    const given = on ? await requestNotifications(window) : 'granted'
    setAnswer(given)
    change({ notify: on && given === 'granted' })
  }
  return (
    <>
      <SwitchSetting
        label="Notifications"
        description="While this page is hidden, your browser tells you when a session is ready, a job ends, or one of them fails, is lost or comes back."
        checked={notify}
        onChange={(on) => void turn(on)}
      />
      {answer !== 'granted' && (
        <Alert
          color="var(--atelier-warn)"
          icon={<IconBellOff />}
          title="Notifications stay off"
          role="alert"
        >
          <Text size="sm">{PROBLEMS[answer]}</Text>
        </Alert>
      )}
    </>
  )
}
