import { Alert } from '@mantine/core'
import { IconAlertTriangle } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import styles from './resources.module.css'

/** What a user must know before working in a Launcher cluster; empty without a text. */
export function ClusterWarning({ text }: { text: string | undefined }): ReactNode {
  if (text === undefined) return null
  return (
    <Alert className={styles['warning']} color="var(--atelier-warn)" icon={<IconAlertTriangle />}>
      {text}
    </Alert>
  )
}
