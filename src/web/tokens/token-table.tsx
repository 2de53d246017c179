import { Badge, Text } from '@mantine/core'
import { IconAlertTriangle, IconTrash } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'
import { formatDay } from '../format/format-moment.ts'
import { useNow } from '../live/use-now.ts'
import { Ago } from '../shell/ago.tsx'
import { Cell } from '../shell/card-cell.tsx'
import card from '../shell/card-table.module.css'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { RowName } from '../shell/texts.ts'
import type { TokenView } from './token-view.ts'
import { expiryOf, SCOPE_WORDS } from './token-words.ts'
import styles from './tokens.module.css'
import { useRevokeToken } from './use-tokens.ts'
import { CardTable } from '../shell/card-table.tsx'
import { SmallButton } from '../shell/buttons.tsx'

const COLUMNS = ['Name', 'Permissions', 'Created', 'Expires', 'Last used'] as const

/** The user's tokens; cards on a narrow screen. */
export function TokenTable({
  tokens,
  onFocusLost,
}: {
  tokens: readonly TokenView[]
  onFocusLost: () => void
}): ReactNode {
  const now = useNow(30_000)
  const [revoking, setRevoking] = useState<TokenView | null>(null)
  const [asking, setAsking] = useState(false)
  return (
    <>
      <CardTable label="API tokens" columns={COLUMNS} hasActions>
        {tokens.map((token) => (
          <tr role="row" key={token.id} className={card['row']} aria-label={token.name}>
            <td role="cell" className={card['wide']}>
              <RowName>{token.name}</RowName>
            </td>
            <Cell label="Permissions">
              <Scopes token={token} />
            </Cell>
            <Cell label="Created">{formatDay(token.createdAt)}</Cell>
            <Cell label="Expires">
              <Expiry token={token} now={now} />
            </Cell>
            <Cell label="Last used">
              {token.lastUsedAt === null ? 'Never' : <Ago time={token.lastUsedAt} now={now} />}
            </Cell>
            <td role="cell" className={card['actions']}>
              <SmallButton
                leftSection={<IconTrash size={16} />}
                aria-label={`Revoke ${token.name}`}
                onClick={() => {
                  setRevoking(token)
                  setAsking(true)
                }}
              >
                Revoke
              </SmallButton>
            </td>
          </tr>
        ))}
      </CardTable>
      {revoking !== null && (
        <RevokeDialog
          token={revoking}
          opened={asking}
          onClose={() => setAsking(false)}
          onGone={() => {
            setRevoking(null)
            onFocusLost()
          }}
        />
      )}
    </>
  )
}

function Scopes({ token }: { token: TokenView }): ReactNode {
  return (
    <span className={styles['scopes']}>
      {SCOPE_WORDS.filter(({ scope }) => token.scopes.includes(scope)).map(
        ({ scope, title, allows }) => (
          <Badge
            key={scope}
            variant="outline"
            color="gray"
            c="var(--mantine-color-text)"
            tt="none"
            title={allows}
          >
            {title}
          </Badge>
        ),
      )}
    </span>
  )
}

function Expiry({ token, now }: { token: TokenView; now: number }): ReactNode {
  const expiry = expiryOf(token, now)
  if (token.expiresAt === null) return 'Never'
  const day = formatDay(token.expiresAt)
  if (expiry === 'later') return day
  return (
    <span className={styles['expiry']} data-expiry={expiry}>
      <IconAlertTriangle size={16} aria-hidden />
      {expiry === 'expired' ? `Expired ${day}` : `Soon: ${day}`}
    </span>
  )
}

/** Asks for confirmation before a token is revoked; calls `onGone` after the closing animation. */
function RevokeDialog({
  token,
  opened,
  onClose,
  onGone,
}: DialogProps & { token: TokenView; onGone: () => void }): ReactNode {
  const revoke = useRevokeToken()
  return (
    <QuestionDialog
      title={`Revoke ${token.name}?`}
      button="Revoke"
      dangerous
      problem="The token could not be revoked"
      pending={revoke.isPending}
      error={revoke.error}
      opened={opened}
      onConfirm={() => revoke.mutate(token, { onSuccess: onClose })}
      onClose={onClose}
      onGone={onGone}
    >
      <Text>
        Programs that use this token lose access immediately. This cannot be undone, but you can
        create a new token.
      </Text>
    </QuestionDialog>
  )
}
