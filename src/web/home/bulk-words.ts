import { counted, type BulkWords } from '../list/bulk.ts'
import type { BulkAction } from './bulk-action.ts'

export const BULK_WORDS: Readonly<Record<BulkAction, BulkWords>> = {
  stop: {
    button: 'Stop',
    doing: 'Stopping',
    done: 'stopping',
    outcome:
      'Running code ends, and variables are lost, except those of RStudio. You can start the sessions again, and open tabs then connect again.',
    isDangerous: true,
    isRed: false,
  },
  force: {
    button: 'Force stop',
    doing: 'Stopping',
    done: 'stopping',
    outcome:
      'The sessions end now, without a chance to exit cleanly. Running code ends, and variables are lost.',
    isDangerous: true,
    isRed: true,
  },
  remove: {
    button: 'Remove',
    doing: 'Removing',
    done: 'removed',
    outcome:
      'Removes the sessions and their logs from this list. Your files are kept. RStudio sessions go to the bin on the page Files, with their variables and unsaved text.',
    isDangerous: false,
    isRed: true,
  },
}

/** Formats a number of sessions: `1 session`, `12 sessions`. */
export function sessionCount(count: number): string {
  return counted('session', count)
}
