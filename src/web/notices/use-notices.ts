import { useLocalStorage } from '@mantine/hooks'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import { tryJson } from '../../system/fallbacks.ts'
import { KEYS } from '../api/session-cache.ts'
import { useItems } from '../api/use-read.ts'

// Events report changes; this poll is for lost events.
const SLOW_MS = 60_000

const MAX_DISMISSED = 200

/** Returns the notices that were not dismissed in this browser, and a function that dismisses one. */
export function useNotices(): readonly [
  notices: readonly NoticeJson[],
  dismiss: (notice: NoticeJson) => void,
] {
  const { data = [] } = useItems<NoticeJson>(KEYS.notices, '/notices', { refetchInterval: SLOW_MS })
  const [marks, setMarks] = useLocalStorage<readonly string[]>({
    key: 'atelier-notices-put-away',
    defaultValue: [],
    getInitialValueInEffect: false,
    deserialize: (text) => marksOf(text),
  })
  return [shownNotices(data, marks), (notice) => setMarks((known) => withDismissed(known, notice))]
}

function marksOf(text: string | undefined): readonly string[] {
  const read = tryJson(text ?? '')
  return Array.isArray(read) ? read.filter((each) => typeof each === 'string') : []
}

/** Identifies a dismissed notice by id and version, so that a changed notice is shown again. */
function markOf({ id, version }: Pick<NoticeJson, 'id' | 'version'>): string {
  return `${id}.${version}`
}

/** Returns the notices to show: all except the dismissed ones. */
export function shownNotices(
  notices: readonly NoticeJson[],
  dismissed: readonly string[],
): readonly NoticeJson[] {
  return notices.filter((notice) => !notice.dismissible || !dismissed.includes(markOf(notice)))
}

/** Adds a notice to the dismissed ones, latest last. */
export function withDismissed(dismissed: readonly string[], notice: NoticeJson): readonly string[] {
  return [...dismissed.filter((mark) => mark !== markOf(notice)), markOf(notice)].slice(
    -MAX_DISMISSED,
  )
}
