import type { ReactNode } from 'react'
import type { ReportedDirective } from '../../jobs/batch/job-batch.ts'
import styles from './directive-list.module.css'

const EFFECT_WORDS = { replaced: 'Replaced', ignored: 'No effect', refused: 'Refused' } as const

/** The `#SBATCH` options of a script: those that apply, then the others with their reasons. */
export function DirectiveList({
  directives,
}: {
  directives: readonly ReportedDirective[]
}): ReactNode {
  const groups = new Map<string, ReportedDirective[]>([['applied null', []]])
  for (const directive of directives) {
    const key = `${directive.effect} ${directive.reason}`
    groups.set(key, [...(groups.get(key) ?? []), directive])
  }
  return (
    <ul className={styles['groups']} aria-label="#SBATCH lines">
      {[...groups].map(([key, group]) => {
        if (group[0] === undefined) return null
        const { effect, reason } = group[0]
        return (
          <li key={key} data-effect={effect}>
            {effect !== 'applied' && <strong>{EFFECT_WORDS[effect]}:</strong>}
            {group.map(({ line, text }, at) => (
              <code key={`${line} ${at}`} title={`Line ${line}`}>
                {text}
              </code>
            ))}
            {reason !== null && <span>{reason}</span>}
          </li>
        )
      })}
    </ul>
  )
}
