// Jobs and the viewer warn of pages that load scripts. Both grep -E and JavaScript read these patterns.

const BEFORE_ADDRESS = [
  '<script [^<>]*src=',
  '^[ \t]*import ([{][^{}]*[}] from )?',
  // Plotly, Altair and Bokeh list their addresses in scripts of their own.
  `^[ \t]*('plotly': \\[|"vega": )`,
  'js_urls = \\[',
]

/** Matches the text up to the end of a script's address on another host. */
export const OUTSIDE_SCRIPT = `(${BEFORE_ADDRESS.join('|')})["'](https?:)?//[^"']+`

/** Matches the addresses of scripts that draw no figure. Formulas stay readable without theirs. */
export const HARMLESS_SCRIPT = 'mathjax|katex|polyfill|jquery'
