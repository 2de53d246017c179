// Runs the compiled form of a test file. Stryker must know the sources instead, to see which tests changed since its last run.
import { pathToFileURL } from 'node:url'
import { relative } from 'node:path'
import { compiled } from '../runner/compile.js'

await import(pathToFileURL(compiled(process.cwd(), relative('.', process.argv[2]))).href)
