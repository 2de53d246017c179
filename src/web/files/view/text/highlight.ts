import hljs from 'highlight.js/lib/core'
import bash from 'highlight.js/lib/languages/bash'
import c from 'highlight.js/lib/languages/c'
import cpp from 'highlight.js/lib/languages/cpp'
import css from 'highlight.js/lib/languages/css'
import diff from 'highlight.js/lib/languages/diff'
import dockerfile from 'highlight.js/lib/languages/dockerfile'
import fortran from 'highlight.js/lib/languages/fortran'
import go from 'highlight.js/lib/languages/go'
import ini from 'highlight.js/lib/languages/ini'
import java from 'highlight.js/lib/languages/java'
import javascript from 'highlight.js/lib/languages/javascript'
import json from 'highlight.js/lib/languages/json'
import julia from 'highlight.js/lib/languages/julia'
import latex from 'highlight.js/lib/languages/latex'
import lua from 'highlight.js/lib/languages/lua'
import makefile from 'highlight.js/lib/languages/makefile'
import markdown from 'highlight.js/lib/languages/markdown'
import perl from 'highlight.js/lib/languages/perl'
import python from 'highlight.js/lib/languages/python'
import r from 'highlight.js/lib/languages/r'
import rust from 'highlight.js/lib/languages/rust'
import scala from 'highlight.js/lib/languages/scala'
import sql from 'highlight.js/lib/languages/sql'
import typescript from 'highlight.js/lib/languages/typescript'
import xml from 'highlight.js/lib/languages/xml'
import yaml from 'highlight.js/lib/languages/yaml'

const LANGUAGES = {
  bash,
  c,
  cpp,
  css,
  diff,
  dockerfile,
  fortran,
  go,
  ini,
  java,
  javascript,
  json,
  julia,
  latex,
  lua,
  makefile,
  markdown,
  perl,
  python,
  r,
  rust,
  scala,
  sql,
  typescript,
  xml,
  yaml,
}
/** Extensions that highlight.js does not know. */
const ALIASES = {
  bash: ['bashrc', 'profile', 'sbatch', 'slurm'],
  ini: ['cfg', 'renviron'],
  json: ['geojson', 'ipynb'],
  julia: ['jl'],
  markdown: ['qmd', 'rmd'],
  r: ['rprofile'],
}
/** Longer code would block the page for seconds. */
const MAX_CHARACTERS = 200_000
/** Some grammars need quadratic time for a long word. */
const MAX_LINE = 5000

for (const [name, language] of Object.entries(LANGUAGES)) hljs.registerLanguage(name, language)
for (const [languageName, names] of Object.entries(ALIASES)) {
  hljs.registerAliases(names, { languageName })
}

/** Returns code as escaped HTML with classes for colours; null for long code or an unknown language or extension. */
export function highlight(text: string, language: string): string | null {
  if (text.length > MAX_CHARACTERS || hljs.getLanguage(language) === undefined) return null
  if (text.split('\n').some((line) => line.length > MAX_LINE)) return null
  return hljs.highlight(text, { language }).value
}
