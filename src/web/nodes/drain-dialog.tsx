import { Text, TextInput } from '@mantine/core'
import { type ReactNode, useRef } from 'react'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import { formatTime } from '../../system/formats/format-time.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { stayingWork } from './node-words.ts'
import { useDrainNode } from './use-nodes.ts'

const WITH_DEADLINE =
  'The users of this node are told. At the deadline its sessions and jobs are stopped.'
const ELSEWHERE = 'The sessions start again elsewhere, or here after the undrain.'
const NOWHERE =
  'No other node accepts new sessions, so the sessions stay stopped until you undrain a node.'

/** Asks for confirmation before a node is drained or its deadline is changed; calls `onGone` after the closing animation. */
export function DrainDialog({
  node,
  isLast,
  opened,
  onClose,
  onGone,
}: DialogProps & {
  node: NodeJson
  /** True if no other node accepts new sessions. */
  isLast: boolean
  onGone: () => void
}): ReactNode {
  const [seen] = useDialogState(opened, node)
  const { name, draining, deadline } = seen
  const [typed, setTyped] = useDialogState<{ at?: string; reason?: string }>(opened, {})
  const [isIncomplete, setIncomplete] = useDialogState(opened, false)
  const field = useRef<HTMLInputElement>(null)
  const {
    at = deadline ? formatTime(deadline.at).slice(0, 16) : '',
    reason = deadline?.reason ?? '',
  } = typed
  const drain = useDrainNode(
    'drain',
    at === '' ? { deadline: null } : { deadline: new Date(at), reason },
  )
  const confirm = (): void => {
    // A date without a time has the value of an empty field.
    const isBad = field.current?.validity.badInput === true
    setIncomplete(isBad)
    if (isBad) field.current?.focus()
    else drain.mutate(seen, { onSuccess: onClose })
  }
  return (
    <QuestionDialog
      title={draining ? `Deadline of ${name}` : `Drain ${name}?`}
      button={draining ? 'Save' : 'Drain'}
      problem={`${name} could not be drained`}
      pending={drain.isPending}
      error={drain.error}
      opened={opened}
      onConfirm={confirm}
      onClose={onClose}
      onGone={onGone}
    >
      <Text>
        {at === ''
          ? `The node will get no new sessions. ${stayingWork(node)} You can undo this at any time.`
          : `${WITH_DEADLINE} ${isLast ? NOWHERE : ELSEWHERE}`}
      </Text>
      <TextInput
        ref={field}
        type="datetime-local"
        error={isIncomplete && at === '' && 'Enter both the date and the time, or clear the field.'}
        label="Deadline"
        description="In your time zone. Empty: sessions and jobs run until they end."
        value={at}
        onChange={({ currentTarget }) => setTyped({ ...typed, at: currentTarget.value })}
      />
      <TextInput
        label="Reason"
        description="Shown to the affected users"
        maxLength={200}
        disabled={at === ''}
        value={reason}
        onChange={({ currentTarget }) => setTyped({ ...typed, reason: currentTarget.value })}
      />
      {isLast && at === '' && (
        <Text fw={600}>
          No other node accepts new sessions, so users cannot start any until you undrain a node.
        </Text>
      )}
    </QuestionDialog>
  )
}
