// Remembers which files a part of the build was made from, so that `build.js --if-stale` knows when to build it again.
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { isAbsolute, join, relative } from 'node:path'

/** Stores the inputs of a part. Leaves out packages, which package-lock.json stands for, and virtual modules. */
export function writeInputs(root, name, inputs) {
  const own = inputs
    .map((file) => (isAbsolute(file) ? relative(root, file) : file))
    .filter((file) => !/\0|node_modules\//.test(file) && existsSync(join(root, file)))
  writeFileSync(join(root, listOf(name)), JSON.stringify([...new Set(own)]))
}

/** Returns whether a stored input, or one of `sources`, is gone or newer than the stamp. */
export function hasChangedInputs(root, { name, stamp }, sources) {
  const timeOf = (file) => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs
  const built = timeOf(stamp)
  if (built === undefined || timeOf(listOf(name)) === undefined) return true
  const stored = JSON.parse(readFileSync(join(root, listOf(name)), 'utf8'))
  return [...stored, ...sources].some((file) => (timeOf(file) ?? Infinity) > built)
}

function listOf(name) {
  return `dist/.inputs-of-${name.split(' ')[0]}.json`
}
