import type { Language } from './language-version.ts'

/** The Python or R that a session or job really runs. */
export interface UsedProgram {
  readonly language: Language
  /** For example 3.12.1. */
  readonly version: string
  /** The absolute path of the program. */
  readonly path: string
}

/** The beginning of the lines in a session's log that name its programs. */
export const SESSION_MARK = 'atelier: Using '

const LINE = /^(Python|R) (\d[\w.+]{0,20}) at (\/\P{Cc}{1,4096})$/u

/**
 * Parses the lines of used-programs.sh that begin with `mark`. The last line of a language counts. Programs of users can
 * write such lines, so the result is only for display.
 */
export function parseUsedPrograms(text: string, mark: string): readonly UsedProgram[] {
  const found = new Map<Language, UsedProgram>()
  for (const line of text.split(/\r?\n/)) {
    if (!line.startsWith(mark)) continue
    const [, title, version, path] = LINE.exec(line.slice(mark.length)) ?? []
    if (version === undefined || path === undefined) continue
    const language = title === 'R' ? 'r' : 'python'
    found.set(language, { language, version, path })
  }
  return [...found.values()]
}

/** Returns the name and version of a program: "Python 3.12.1". */
export function programTitle({ language, version }: UsedProgram): string {
  return `${language === 'r' ? 'R' : 'Python'} ${version}`
}
