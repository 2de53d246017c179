import type { ReactNode } from 'react'
import { programTitle } from '../../ides/environments/used-programs.ts'
import type { SessionView } from '../api/session-view.ts'
import { PathNote } from '../list/path-note.tsx'

/** The Python and R that a session runs, with their paths. RStudio's R comes first. */
export function SessionPrograms({ session }: { session: SessionView }): ReactNode {
  const { programs = [], ide } = session
  return (ide === 'rstudio' ? programs.toReversed() : programs).map((program) => (
    <PathNote key={program.language} title={programTitle(program)} path={program.path} />
  ))
}
