import { linksOf, pages } from '../docs/fixtures/pages.ts'

/** Paths in the folders of the Debian package, and paths below the top folders of the npm package. */
const PATH =
  /(?<![\w./-])(?:\/usr\/(?:lib|share\/doc)\/atelier|(?:\.\/)?(?:dist|docs|nginx|prometheus|systemd))\/[\w./-]*/g
/** Folders that readers of the manual find only in the sources. */
const SOURCES = /^(?:bench|helm|src)\//

/** Returns the files and folders of Atelier that the manual names or links to. Relative paths start in the folder of the program. */
export function pathsInManual(): readonly string[] {
  const manual = pages().filter(({ file }) => file.startsWith('docs/'))
  const named = manual.flatMap(({ text }) => text.match(PATH) ?? [])
  const linked = manual.flatMap(linksOf).map(({ target }) => target)
  const paths = [...named, ...linked].map((path) =>
    path.replace(/^(?:\/usr\/lib\/atelier|\.)\//, '').replace(/\.$/, ''),
  )
  return [...new Set(paths)].filter((path) => !SOURCES.test(path))
}
