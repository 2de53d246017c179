import { Text } from '@mantine/core'
import { useId, type ReactNode } from 'react'
import type { Scope } from '../../auth/api-token.ts'
import formStyles from '../settings/settings.module.css'
import { Hint, RowName } from '../shell/texts.ts'
import { SCOPE_WORDS } from './token-words.ts'
import styles from './tokens.module.css'

export function ScopeChoice({
  scopes,
  onChange,
  problem,
}: {
  scopes: readonly Scope[]
  onChange: (scopes: readonly Scope[]) => void
  problem: string | null
}): ReactNode {
  const id = useId()
  return (
    <fieldset
      className={formStyles['group']}
      {...(problem !== null && { 'aria-describedby': `${id}-problem` })}
    >
      <legend className={formStyles['legend']}>Permissions</legend>
      {SCOPE_WORDS.map(({ scope, title, allows }) => (
        <label key={scope} className={styles['scope']}>
          <input
            type="checkbox"
            checked={scopes.includes(scope)}
            aria-label={title}
            aria-describedby={`${id}-${scope}`}
            onChange={({ currentTarget: { checked } }) =>
              onChange(
                SCOPE_WORDS.map((each) => each.scope).filter((each) =>
                  each === scope ? checked : scopes.includes(each),
                ),
              )
            }
          />
          <span>
            <RowName size="sm" display="block">
              {title}
            </RowName>
            <Hint component="span" id={`${id}-${scope}`}>
              {allows}
            </Hint>
          </span>
        </label>
      ))}
      {problem !== null && (
        <Text size="sm" c="var(--mantine-color-error)" id={`${id}-problem`} role="alert">
          {problem}
        </Text>
      )}
    </fieldset>
  )
}
