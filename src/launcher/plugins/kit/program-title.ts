import { posix } from 'node:path'

export interface ProcessFacts {
  /** The name of the process, which the kernel cuts after 15 characters. */
  readonly name: string
  readonly words: readonly string[]
  /** The working directory; empty if it is unknown. */
  readonly directory: string
  /** The notebook of a Jupyter kernel. */
  readonly notebook?: string | undefined
}

const INTERPRETER = /^(?:python|pypy|node|bun|deno|ruby|perl|php|julia|R|Rscript)[\d.]*$/
const SCRIPT = /^[^\s'"()=]*\.(?:py|ipynb|r|rmd|qmd|[cm]?[jt]s|jl|rb|jar)$/i
/** Options of interpreters whose value is code, which may contain secrets. */
const CODE_OPTIONS = new Set(['-c', '-e', '-p', '--eval'])
/** Options of interpreters whose value is the next word. */
const VALUE_OPTIONS = new Set(['-W', '-X', '-r', '--require', '--import'])
/** Servers that name their app as `module:attribute`. For other programs, such a word could be `user:password`. */
const APP_SERVERS = /^(?:uvicorn|gunicorn|hypercorn|daphne|granian|waitress(?:-serve)?)$/
const APP = /^[a-z_][\w.]*:[a-z_][\w.]*(?:\(\))?$/i
const MAX_CHARACTERS = 120

/**
 * Returns a name by which users recognize their program, such as `streamlit app.py in sales`. Arguments can be secrets,
 * so it contains only the names of a tool, a script and a folder.
 */
export function programTitle({ name, words, directory, notebook }: ProcessFacts): string {
  const { tool, rest } = toolOf(name, words)
  const script = notebook?.endsWith('.ipynb') && /ipykernel/.test(tool) ? notebook : undefined
  if (script !== undefined) return shown(posix.basename(script), directory)
  if (SCRIPT.test(tool)) return inFolder('', tool, directory)
  const toolName = posix.basename(tool)
  const file = rest.map((word) => word.replace(/^--file=/, '')).find((word) => SCRIPT.test(word))
  const app = APP_SERVERS.test(toolName) ? rest.find((word) => APP.test(word)) : undefined
  if (app === undefined && file !== undefined) return inFolder(`${toolName} `, file, directory)
  const flaskApp = toolName === 'flask' && rest.includes('--app')
  const target = flaskApp ? rest[rest.indexOf('--app') + 1]?.split('(')[0] : app
  return shown(target === undefined ? toolName : `${toolName} ${target}`, directory)
}

/** Returns what an interpreter runs (a script, a module or a command), or else the program itself. */
function toolOf(name: string, words: readonly string[]): { tool: string; rest: readonly string[] } {
  const [first = '', ...rest] = words
  if (!INTERPRETER.test(posix.basename(first))) return { tool: name, rest }
  for (let at = 0; at < rest.length; at++) {
    const word = rest[at] ?? ''
    if (CODE_OPTIONS.has(word) || word === '-' || word === '--args') break
    if (word.startsWith('--file=')) return { tool: word.slice('--file='.length), rest: [] }
    if (VALUE_OPTIONS.has(word)) at += 1
    else if (!word.startsWith('-')) return { tool: word, rest: rest.slice(at + 1) }
  }
  return { tool: name, rest: [] }
}

function inFolder(before: string, file: string, directory: string): string {
  const path = posix.resolve('/', directory, file)
  return shown(before + posix.basename(path), posix.dirname(path))
}

function shown(program: string, directory: string): string {
  const folder = posix.basename(directory)
  const title = folder === '' ? program : `${program} in ${folder}`
  // Terminals print the title.
  return title.slice(0, MAX_CHARACTERS).replaceAll(/\p{C}/gu, '?')
}
