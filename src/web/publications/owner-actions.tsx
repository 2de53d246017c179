import { Group, Text, TextInput } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { useState, type ReactNode } from 'react'
import { useLocation } from 'wouter'
import { useMay } from '../admin/use-may.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { QuestionDialog } from '../shell/question-dialog.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { type Managed, useAction } from './use-publications.ts'

/** The buttons that pass on, close and remove a publication. */
export function OwnerActions({ publication, managed }: Managed): ReactNode {
  const { name, offeredTo } = publication
  const [, navigate] = useLocation()
  const isAdministrator = useMay()()
  const offer = useAction(publication, 'PUT', '/offer')
  const close = useAction(publication, 'PUT', '/closure')
  const open = useAction(publication, 'DELETE', '/closure')
  const remove = useAction(publication, 'DELETE')
  const reported = { onError: (error: Error) => showProblem('Nothing was changed', error) }
  return (
    <Group gap="xs" mt="md">
      {offeredTo === null ? (
        <Question
          button="Pass on"
          title={`Pass ${name} to a colleague?`}
          action={offer}
          field={{ key: 'user', label: 'User name' }}
        >
          It passes when the colleague accepts it on the page Publications. Its address and its
          readers stay, but the owner's schedule stops updating it.
        </Question>
      ) : (
        <SmallButton onClick={() => offer.mutate({ user: null }, reported)}>
          Withdraw the offer to {offeredTo}
        </SmallButton>
      )}
      {isAdministrator && managed.isClosedByAdministrator && (
        <SmallButton onClick={() => open.mutate(undefined, reported)}>Open again</SmallButton>
      )}
      {isAdministrator && !managed.isClosedByAdministrator && (
        <Question
          button="Close"
          title={`Close ${name} for everybody?`}
          action={close}
          field={{ key: 'reason', label: 'Reason' }}
        >
          Its owner and its readers see the reason. Only an administrator can open it again.
        </Question>
      )}
      <Question
        button="Remove"
        title={`Remove ${name}?`}
        action={remove}
        onDone={() => navigate('/publications')}
      >
        All its versions are deleted, and its address never works again. The files that it was
        copied from stay.
      </Question>
    </Group>
  )
}

/** A button that asks before its action. The action gets the text of `field`. */
function Question(props: {
  button: string
  title: string
  action: ReturnType<typeof useAction>
  field?: { readonly key: string; readonly label: string }
  onDone?: () => void
  children: string
}): ReactNode {
  const { button, title, action, field, onDone, children } = props
  const [asking, ask] = useDisclosure(false)
  const [text, setText] = useState('')
  const confirm = (): void =>
    void action
      .mutateAsync(field && { [field.key]: text.trim() })
      .then(onDone ?? ask.close, () => undefined)
  return (
    <>
      <SmallButton onClick={ask.open}>{button}…</SmallButton>
      <QuestionDialog
        title={title}
        button={button}
        dangerous={!field}
        pending={action.isPending}
        error={action.error}
        opened={asking}
        onConfirm={confirm}
        onClose={ask.close}
      >
        <Text>{children}</Text>
        {field && (
          <TextInput
            label={field.label}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
          />
        )}
      </QuestionDialog>
    </>
  )
}
