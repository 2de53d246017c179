import { Group, Text } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { IconPlayerPlay, IconPlugConnectedX, IconTrash } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { NodeJson } from '../../api/nodes/node-json.ts'
import { sessionCount } from '../home/bulk-words.ts'
import { useKeptFocus } from '../list/use-kept-focus.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { showProblem } from '../shell/show-problem.ts'
import { SmallButton } from '../shell/buttons.tsx'
import styles from './nodes.module.css'
import { DrainDialog } from './drain-dialog.tsx'
import { isHere, nodeActions, stayingWork } from './node-words.ts'
import { useDeclareDead, useDrainNode, useRemoveNode } from './use-nodes.ts'

export function NodeButtons({
  node,
  isLast,
}: {
  node: NodeJson
  /** True if no other node accepts new sessions. */
  isLast: boolean
}): ReactNode {
  const [draining, drain] = useDisclosure(false)
  const [retiring, retire] = useDisclosure(false)
  const [removing, remove] = useDisclosure(false)
  const [declaring, declare] = useDisclosure(false)
  const undrain = useDrainNode('undrain')
  const { name } = node
  const actions = nodeActions(node)
  const kept = useKeptFocus(actions.join())
  // Another button may have replaced the one that opened the dialog. The timeout waits until the dialog is removed.
  const keepFocus = (): void => {
    setTimeout(() => {
      if (document.activeElement !== document.body) return
      kept.ref.current?.querySelector('button')?.focus()
    })
  }
  return (
    <>
      <Group gap={6} className={styles['buttons']} {...kept}>
        {actions.includes('drain') && (
          <SmallButton
            leftSection={<IconPlugConnectedX size={16} />}
            aria-label={`Drain ${name}`}
            onClick={drain.open}
          >
            Drain
          </SmallButton>
        )}
        {actions.includes('undrain') && (
          <SmallButton
            leftSection={<IconPlayerPlay size={16} />}
            loading={undrain.isPending}
            aria-label={`Undrain ${name}`}
            title="Accept new sessions again"
            onClick={() =>
              undrain.mutate(node, {
                onError: (error) => showProblem(`${name} could not be undrained`, error),
              })
            }
          >
            Undrain
          </SmallButton>
        )}
        {node.draining && isHere(node) && (
          <SmallButton aria-label={`Deadline of ${name}`} onClick={drain.open}>
            Deadline…
          </SmallButton>
        )}
        {isHere(node) && node.retiring !== true && !isLast && (
          <SmallButton aria-label={`Retire ${name}`} onClick={retire.open}>
            Retire…
          </SmallButton>
        )}
        {actions.includes('declare-dead') && (
          <SmallButton aria-label={`Declare dead: ${name}`} onClick={declare.open}>
            Declare dead
          </SmallButton>
        )}
        {actions.includes('remove') && (
          <SmallButton
            leftSection={<IconTrash size={16} />}
            aria-label={`Remove ${name}`}
            onClick={remove.open}
          >
            Remove
          </SmallButton>
        )}
      </Group>
      <DrainDialog
        node={node}
        isLast={isLast}
        opened={draining}
        onClose={drain.close}
        onGone={keepFocus}
      />
      <RetireDialog node={node} opened={retiring} onClose={retire.close} onGone={keepFocus} />
      <DeadDialog node={node} opened={declaring} onClose={declare.close} onGone={keepFocus} />
      <RemoveDialog node={node} opened={removing} onClose={remove.close} onGone={keepFocus} />
    </>
  )
}

/** Asks for confirmation before a node leaves the cluster for good. */
function RetireDialog({
  node,
  ...dialog
}: DialogProps & { node: NodeJson; onGone: () => void }): ReactNode {
  const retire = useDrainNode('retire')
  const [seen] = useDialogState(dialog.opened, node)
  return (
    <QuestionDialog
      {...dialog}
      title={`Retire ${node.name}?`}
      button="Retire"
      problem={`${node.name} could not be retired`}
      pending={retire.isPending}
      error={retire.error}
      onConfirm={() => retire.mutate(seen, { onSuccess: dialog.onClose })}
    >
      <Text>
        The node will accept no more work. {node.sessions + node.jobs > 0 && stayingWork(node)}
      </Text>
      <Text>
        When it is empty, it shows as Retired. You can then switch its server off, and the cluster
        forgets it. Until then, “Undrain” withdraws the retirement.
      </Text>
    </QuestionDialog>
  )
}

/** Asks whether the server of a node is certainly off. */
function DeadDialog({
  node,
  ...dialog
}: DialogProps & { node: NodeJson; onGone: () => void }): ReactNode {
  const declare = useDeclareDead()
  const [seen] = useDialogState(dialog.opened, node)
  return (
    <QuestionDialog
      {...dialog}
      title={`Declare ${node.name} dead?`}
      button="Declare dead"
      dangerous
      problem={`${node.name} could not be declared dead`}
      pending={declare.isPending}
      error={declare.error}
      onConfirm={() => declare.mutate(seen, { onSuccess: dialog.onClose })}
    >
      <Text>Its sessions start again on other nodes, and its running jobs fail.</Text>
      <Text>
        Make sure that the server is off. If only its network is cut, this ends computations that
        would have continued.
      </Text>
    </QuestionDialog>
  )
}

/** Asks for confirmation before an offline node is removed; calls `onGone` after the closing animation. */
function RemoveDialog({
  node,
  opened,
  onClose,
  onGone,
}: DialogProps & { node: NodeJson; onGone: () => void }): ReactNode {
  const remove = useRemoveNode()
  const [seen] = useDialogState(opened, node)
  const { name, sessions } = node
  return (
    <QuestionDialog
      title={`Remove ${name}?`}
      button="Remove"
      dangerous
      problem={`${name} could not be removed`}
      pending={remove.isPending}
      error={remove.error}
      opened={opened}
      onConfirm={() => remove.mutate(seen, { onSuccess: onClose })}
      onClose={onClose}
      onGone={onGone}
    >
      <Text>This removes the node from the list. If it starts again, it reappears.</Text>
      {sessions > 0 && (
        <Text>
          Remove the node only if it is gone for good. It still has {sessionCount(sessions)}, which
          will start again on other nodes if its server is off.
        </Text>
      )}
    </QuestionDialog>
  )
}
