import { Button, Stack, Text } from '@mantine/core'
import { notifications } from '@mantine/notifications'
import type { Move } from '../../jobs/schedules/moved-paths.ts'
import type { Api } from '../api/api.ts'
import type { Items } from '../api/session-view.ts'
import { showProblem } from '../shell/show-problem.ts'

/** The API accepts this many moves in one request. */
const MAX_MOVES = 500

/** Names the schedules that use what the user has moved, and offers to update them. */
export async function offerToFollow(api: Api, allMoves: readonly Move[]): Promise<void> {
  const moves = allMoves.filter(({ from, to }) => from.startsWith('/') && to.startsWith('/'))
  const send = async (preview: boolean): Promise<string> => {
    const names = new Map<string, string>()
    for (let start = 0; start < moves.length; start += MAX_MOVES) {
      const body = { moves: moves.slice(start, start + MAX_MOVES), preview }
      const { items } = await api.request<Items<{ id: string; name: string }>>(
        'POST',
        '/schedule-paths/move',
        { body },
      )
      for (const { id, name } of items) names.set(id, name)
    }
    return [...names.values()].join(', ')
  }
  // The move has succeeded, and the page Schedules also names a missing file.
  const names = await send(true).catch(() => '')
  if (names === '') return
  const update = async (): Promise<void> => {
    await send(false)
    notifications.hide(id)
    notifications.show({ title: 'The schedules were updated', message: names })
  }
  const id = notifications.show({
    title: 'Schedules use the old path',
    color: 'yellow',
    autoClose: false,
    message: (
      <Stack gap="xs" align="flex-start">
        <Text size="sm">{names}</Text>
        <Button
          size="xs"
          onClick={() =>
            void update().catch((error: Error) =>
              showProblem('The schedules could not be updated', error),
            )
          }
        >
          Update schedules
        </Button>
      </Stack>
    ),
  })
}
