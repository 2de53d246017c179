import type { Icon } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import styles from './sign.module.css'

export interface SignLook {
  readonly icon: Icon
  readonly tone: 'good' | 'busy' | 'quiet' | 'warn' | 'bad'
}

/** A state as a word with an icon. Colour alone must not carry information. */
export function Sign({ look, word }: { look: SignLook; word: string }): ReactNode {
  const { icon: Picture, tone } = look
  return (
    <span className={styles['sign']} data-tone={tone}>
      <Picture size={16} stroke={2} aria-hidden />
      {word}
    </span>
  )
}
