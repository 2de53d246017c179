// An `import` of one of Node's modules reads all its exports, and so loads what Node would only load on demand. For example,
// node:http then loads all of `fetch`, which takes as long as two starts of Node. `require` does not do that.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Marks the imports, so that no text of a program is mistaken for one. */
const MARK = 'required-builtin:'
const MARKED_IMPORT = new RegExp(String.raw`^import (?:([^;"]+) from )?"${MARK}(.+)";\n`, 'gm')

/** The esbuild plugin that turns imports of Node's modules into calls of `require`. The build needs a metafile, and a banner that defines `require`. */
export const requiredBuiltins = {
  name: 'required-builtins',
  setup({ onResolve, onEnd, initialOptions: { absWorkingDir, banner } }) {
    onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path: MARK + path, external: true } : undefined,
    )
    onEnd(({ metafile }) => {
      for (const output of Object.keys(metafile?.outputs ?? {})) {
        const file = join(absWorkingDir, output)
        const text = readFileSync(file, 'utf8')
        // Like imports, they come before all other code.
        const calls = Array.from(text.matchAll(MARKED_IMPORT), toRequire).join('')
        const changed = text
          .replaceAll(MARKED_IMPORT, '')
          .replace(banner.js, () => banner.js + calls)
        if (changed.includes(MARK)) throw new Error(`${output} has an import of an unknown form`)
        writeFileSync(file, changed)
      }
    })
  },
}

/** Converts an import of the form `name`, `* as name`, `{ a, b as c }` or `name, { a }`. */
function toRequire([, clause = '', module]) {
  const bindings = clause.match(/\{[^}]*\}|[\w$]+(?=,|$)/g) ?? []
  return bindings
    .map((names) => `\nconst ${names.replaceAll(' as ', ': ')} = require("${module}");`)
    .join('')
}
