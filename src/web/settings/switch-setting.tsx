import { useId, type ReactNode } from 'react'
import { Hint, RowName } from '../shell/texts.ts'
import styles from './settings.module.css'

export function SwitchSetting({
  label,
  description,
  checked,
  onChange,
}: {
  label: string
  description: string
  checked: boolean
  onChange: (checked: boolean) => void
}): ReactNode {
  const id = useId()
  return (
    <label className={styles['switch']}>
      <input
        type="checkbox"
        checked={checked}
        onChange={(event) => onChange(event.currentTarget.checked)}
        aria-label={label}
        aria-describedby={id}
      />
      <span>
        <RowName size="sm" display="block">
          {label}
        </RowName>
        <Hint component="span" id={id}>
          {description}
        </Hint>
      </span>
    </label>
  )
}
