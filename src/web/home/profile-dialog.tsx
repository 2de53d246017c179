import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import type { Profile } from '../../placement/chosen-resources.ts'
import { isFinal } from '../../placement/session-state.ts'
import { savesWorkspace } from '../../sessions/session.ts'
import { useChangeProfile } from '../api/actions.ts'
import { useProfiles } from '../api/queries.ts'
import type { SessionView } from '../api/session-view.ts'
import { formatProfile } from '../format/format-profile.ts'
import { labelOf } from '../ides/ide-title.ts'
import { type DialogProps, QuestionDialog } from '../shell/question-dialog.tsx'
import { useDialogState } from '../shell/use-dialog-state.ts'
import { ValueSelect } from '../shell/value-select.tsx'

/** Returns the user's profiles to which a session can change. It keeps its cluster. */
export function useOtherProfiles({
  profile,
  cluster,
  publication,
}: SessionView): readonly Profile[] {
  const profiles = useProfiles().data ?? []
  if (publication !== undefined) return []
  return profiles.filter(
    (each) => each.name !== profile && [null, cluster ?? 'Local'].includes(each.cluster),
  )
}

/** Asks for another resource profile, and starts the session again with it. */
export function ProfileDialog({
  session,
  opened,
  onClose,
}: DialogProps & { session: SessionView }): ReactNode {
  const current = useProfiles().data?.find(({ name }) => name === session.profile)
  const others = useOtherProfiles(session)
  const [chosen, setChosen] = useDialogState<string | undefined>(opened, undefined)
  const [seen] = useDialogState(opened, session)
  const { mutate } = useChangeProfile()
  const profile = chosen ?? others[0]?.name
  if (profile === undefined) return null
  const confirm = (): void => {
    mutate({ session: seen, profile })
    onClose()
  }
  return (
    <QuestionDialog
      title={`Change the profile of ${labelOf(session)}`}
      button="Start again"
      opened={opened}
      onConfirm={confirm}
      onClose={onClose}
    >
      <ValueSelect
        label="New profile"
        description={current && `It now has ${formatProfile(current)}.`}
        data={others.map((each) => ({ value: each.name, label: formatProfile(each) }))}
        value={profile}
        onChange={setChosen}
      />
      {!isFinal(seen.state) && (
        <Text>
          The session stops first. Running code ends, and{' '}
          {savesWorkspace(session) ? 'R saves its variables' : 'variables are lost'}.
        </Text>
      )}
    </QuestionDialog>
  )
}
