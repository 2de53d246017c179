// Where a home has the versions of files. atelier_history/store.py and atelier_output/unsaved.py use the same paths.

const FOLDER = '.local/share/atelier/jupyter'

/** The earlier versions of /a/b.R are the files `<HISTORY>/a/b.R/<ms when it was replaced>.R`, with the time of their save. */
export const HISTORY = `${FOLDER}/history`
/** While this file exists, no IDE keeps earlier versions. */
export const HISTORY_OFF = `${FOLDER}/history-off`
/** The unsaved version of /a/b.ipynb from a page is the file `<UNSAVED>/<page>/a/b.ipynb`. */
export const UNSAVED = `${FOLDER}/unsaved`

/** Matches the name of an earlier version, and captures when it was replaced. */
export const EARLIER_NAME = /^(\d{13})(?:\.\w{1,10})?$/
