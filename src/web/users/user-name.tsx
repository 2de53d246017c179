import type { ReactNode } from 'react'
import { useMe } from '../api/queries.ts'
import { useItems } from '../api/use-read.ts'

const FRESH_MS = 60_000

/** Shows a user name. Administrators and roles also see the name of the person, which cannot replace it, because users may choose it. */
export function UserName({ name }: { name: string }): ReactNode {
  const { rights = [] } = useMe().data ?? {}
  const { data } = useItems<{ user: string; realName: string }>(['real-names'], '/real-names', {
    enabled: rights.length > 0,
    staleTime: FRESH_MS,
  })
  const realName = data?.find(({ user }) => user === name)?.realName
  if (realName === undefined) return name
  return (
    <span style={{ overflowWrap: 'anywhere' }}>
      {name} (<bdi>{realName}</bdi>)
    </span>
  )
}
