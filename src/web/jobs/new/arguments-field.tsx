import { Textarea } from '@mantine/core'
import type { ReactNode } from 'react'
import { FinePrint } from '../../shell/texts.ts'
import { parseArguments } from './arguments.ts'
import styles from './new-job.module.css'

/** A field for arguments in shell syntax, with a list of the parsed arguments. */
export function ArgumentsField({
  value,
  onChange,
  disabled,
  takesParameters,
  error,
}: {
  value: string
  onChange: (text: string) => void
  /** The reason why arguments are not possible; null if they are. */
  disabled: string | null
  takesParameters: boolean
  error: string | undefined
}): ReactNode {
  const { args, problem } = parseArguments(value)
  const reported = error ?? problem
  return (
    <div>
      <Textarea
        label={takesParameters ? 'Parameters (optional)' : 'Arguments (optional)'}
        description={
          disabled ??
          (takesParameters
            ? 'Write each one as name=value. Quote values that contain spaces.'
            : 'Separate arguments by spaces or line breaks. Quote arguments that contain spaces.')
        }
        disabled={disabled !== null}
        rows={2}
        spellCheck={false}
        autoComplete="off"
        maxLength={20_000}
        placeholder={
          takesParameters ? 'year=2026 region="North East"' : '--year 2026 --title "A report"'
        }
        value={value}
        error={reported}
        classNames={{ input: styles['mono'] ?? '' }}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
      {args.length > 0 && disabled === null && (
        <div className={styles['understood']}>
          <FinePrint id="arguments-understood">
            {args.length === 1 ? '1 argument:' : `${args.length} arguments:`}
          </FinePrint>
          <ol aria-labelledby="arguments-understood">
            {args.map((argument, n) => (
              <li key={`${n} ${argument}`}>
                <code>{argument === '' ? '(empty)' : argument}</code>
              </li>
            ))}
          </ol>
        </div>
      )}
    </div>
  )
}
