import { programText } from '../../system/program-text.ts'

/** Checks, as the user, a folder that another node has just created in the user's home directory. */
export const HOME_VIEW = programText(new URL('home-view.sh', import.meta.url))
