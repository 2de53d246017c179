import { join } from 'node:path'
import type { Test } from 'tap'
import { NEWEST_R } from '../../../src/ides/rstudio/usable-r.ts'
import { type Files, twinProject } from '../../fixtures/jobs/twin-project.ts'
import { IDES_WITH_R } from '../rstudio/rstudio-user.ts'

const programs = [`r-${NEWEST_R}`, 'env'].map((name) => join(IDES_WITH_R, 'rstudio', name, 'bin'))

export const projectWith = (t: Test, files: Files) => twinProject(t, files, { programs })

export const chunk = (code: string, options = '') => `\n\`\`\`{r${options}}\n${code}\n\`\`\`\n`

export const front = (...lines: readonly string[]) =>
  `---\ntitle: Weekly\n${lines.join('\n')}\n---\n`
