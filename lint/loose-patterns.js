// Refuses patterns for tap's assertions that accept more than they seem to.

/** The assertions whose second argument is a pattern that ignores what it does not name. */
const ASSERTIONS = new Set([
  'has',
  'hasStrict',
  'match',
  'matchStrict',
  'rejects',
  'resolveMatch',
  'throws',
])

const USE_STRICTLY =
  'Use t.strictSame, or wrap the pattern in strictly() of test/fixtures/strictly.ts.'
const PROBLEMS = {
  list: `A list in a pattern accepts extra elements, so [] accepts every list. ${USE_STRICTLY}`,
  date: `A date in a pattern accepts every date. ${USE_STRICTLY}`,
  empty:
    'An empty object, map or set in a pattern accepts every other. Use t.strictSame if it must be empty, and Object if any will do.',
}

/** Reports loose patterns that are written in the assertion, or in constants of the same file. */
export const loosePatterns = {
  create: (context) => ({
    CallExpression({ callee, arguments: [, pattern] }) {
      if (callee.object?.name !== 't' || !ASSERTIONS.has(callee.property.name)) return
      for (const problem of new Set(problemsIn(pattern, context.sourceCode))) {
        context.report({ node: pattern, message: PROBLEMS[problem] })
      }
    },
  }),
}

/** Returns the keys of PROBLEMS for a pattern and all patterns in it. */
function problemsIn(node, source) {
  const inside = (nodes) => nodes.flatMap((each) => problemsIn(each, source))
  switch (node?.type) {
    case 'ArrayExpression':
      return ['list', ...inside(node.elements)]
    case 'ObjectExpression':
      return node.properties.length === 0 ? ['empty'] : inside(node.properties)
    case 'Property':
      return inside([node.value])
    case 'SpreadElement':
      // Spreading an empty object adds nothing to the pattern.
      return inside([node.argument]).filter((problem) => problem !== 'empty')
    case 'ConditionalExpression':
      return inside([node.consequent, node.alternate])
    case 'TSAsExpression':
    case 'TSSatisfiesExpression':
      return inside([node.expression])
    case 'Identifier':
      return inside([constantOf(node, source)])
    case 'NewExpression':
      if (node.callee.name === 'Date') return ['date']
      return ['Map', 'Set'].includes(node.callee.name) && node.arguments.length === 0
        ? ['empty']
        : []
    case 'CallExpression':
      if (node.callee.name === 'strictly')
        return inside(node.arguments).filter((problem) => problem === 'empty')
      return ['filter', 'flatMap', 'map', 'toSorted'].includes(node.callee.property?.name)
        ? ['list']
        : []
    default:
      return []
  }
}

/** Returns the value in the declaration `const name = value`; undefined for all other names. */
function constantOf(identifier, source) {
  let scope = source.getScope(identifier)
  while (scope !== null && !scope.set.has(identifier.name)) scope = scope.upper
  const { node, parent } = scope?.set.get(identifier.name).defs[0] ?? {}
  return parent?.kind === 'const' && node.id.type === 'Identifier' ? node.init : undefined
}
