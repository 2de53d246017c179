import { programText, withValues } from '../../system/program-text.ts'

/** The prefix of each line that describes a project. */
export const PROJECT_MARK = 'ATELIER-PROJECT'

/** The prefix of each line with the time of a file that a project's line names. */
export const TIME_MARK = 'ATELIER-TIME'

/** The prefix of a line with a JupyterLab workspace in JSON. */
export const JUPYTER_MARK = 'ATELIER-JUPYTER'

/** The prefix of each line that describes an unsaved version of a notebook. */
export const UNSAVED_MARK = 'ATELIER-UNSAVED'

/** The last line of a complete search. */
export const END_MARK = 'ATELIER-PROJECTS-END'

const SCRIPT = programText(new URL('find-projects.sh', import.meta.url))

/** Returns a script that prints a line for each project of the user who runs it, also in the directory of team folders. */
export function projectsScript(teamsDirectory = ''): string {
  return withValues(SCRIPT, { GIVEN_TEAMS: teamsDirectory })
}
