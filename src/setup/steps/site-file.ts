import { dirname } from 'node:path'
import { tryOr } from '../../system/fallbacks.ts'
import { describeSite } from '../site.ts'
import { type Step, type StepContext, write } from '../step.ts'

/** Writes the file with which further servers join. */
export function siteFileStep({
  answers,
  server,
  siteFile,
  ownDatabase,
}: StepContext): Step | undefined {
  if (siteFile === undefined) return undefined
  const text = () => `${JSON.stringify(describeSite(server, answers, ownDatabase), undefined, 2)}\n`
  return {
    name: 'site-file',
    title: 'The file for further nodes',
    follows: ['certificate', 'services'],
    isDue: tryOr(text, '') !== server.read(siteFile)?.toString(),
    plan: () => ({
      conflicts: [
        server.stat(dirname(siteFile)) === undefined &&
          `The folder ${dirname(siteFile)} does not exist.`,
      ],
      actions: [write(siteFile, text, 'root')],
    }),
  }
}
