import type { Framework } from '../../ides/apps/published/published-run.ts'

/** An app of Panel or Shiny may import the others for their widgets, so the order matters. */
const MODULES: readonly (readonly [module: string, framework: Framework])[] = [
  ['streamlit', 'streamlit'],
  ['shiny', 'shiny-python'],
  ['dash', 'dash'],
  ['gradio', 'gradio'],
  ['panel', 'panel'],
]

/** Returns the framework of an app by the name and the text of its file; undefined if the file is no app. */
export function detectFramework(name: string, text: string): Framework | undefined {
  if (/\.r$/i.test(name))
    return /^(?:app|server|ui)\.r$/i.test(name) || /\bshinyApp\s*\(/.test(text)
      ? 'shiny-r'
      : undefined
  if (!/\.py$/i.test(name)) return undefined
  const imported = [
    ...text.matchAll(/^[ \t]*(?:from[ \t]+(\w+)|import[ \t]+([\w., \t]+))/gm),
  ].flatMap(([, from, list]) => from ?? list?.split(',').map((item) => /\w+/.exec(item)?.[0]))
  return MODULES.find(([module]) => imported.includes(module))?.[1]
}
