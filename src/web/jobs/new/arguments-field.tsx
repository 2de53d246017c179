import { Textarea } from '@mantine/core'
import type { ReactNode } from 'react'
import type { DeclaredParameter } from '../../../jobs/requests/declared-parameters.ts'
import { FinePrint } from '../../shell/texts.ts'
import { parseArguments } from './arguments.ts'
import styles from './new-job.module.css'
import { parameterProblem } from '../../../jobs/requests/parameter-problem.ts'

const MAX_DEFAULT_LENGTH = 200

/** A field for arguments in shell syntax, with a list of the parsed arguments. */
export function ArgumentsField({
  value,
  onChange,
  disabled,
  takesParameters,
  declared,
  error,
}: {
  value: string
  onChange: (text: string) => void
  /** The reason why arguments are not possible; null if they are. */
  disabled: string | null
  takesParameters: boolean
  /** The parameters of the document, if they are known. */
  declared: readonly DeclaredParameter[] | undefined
  error: string | undefined
}): ReactNode {
  const { args, problem } = parseArguments(value, takesParameters)
  // The name that the user is typing has no = yet.
  const mistyped = parameterProblem(
    args.filter((argument) => argument.includes('=')),
    declared,
  )
  const reported = error ?? problem ?? mistyped
  return (
    <div>
      <Textarea
        label={takesParameters ? 'Parameters (optional)' : 'Arguments (optional)'}
        description={
          disabled ??
          (takesParameters
            ? 'Write each one as name=value. Quote texts that contain spaces, and write lists as ["A", "B"].'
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
      {declared !== undefined && declared.length > 0 && (
        <div className={styles['understood']}>
          <FinePrint id="declared-parameters">Defaults of the document:</FinePrint>
          <ol aria-labelledby="declared-parameters">
            {declared.map(({ name, default: text }) => (
              <li key={name}>
                <code>{text === '' ? name : `${name} = ${text.slice(0, MAX_DEFAULT_LENGTH)}`}</code>
              </li>
            ))}
          </ol>
        </div>
      )}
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
