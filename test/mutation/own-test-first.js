// Stryker's runner for tap, which starts with the test file of the mutated source. That file notices most mutants, and a run ends
// with the first failure.
import { basename } from 'node:path'
import { strykerPlugins as tapPlugins } from '@stryker-mutator/tap-runner'

const [tap] = tapPlugins

function factory(injector) {
  const runner = tap.factory(injector)
  const run = runner.mutantRun.bind(runner)
  runner.mutantRun = ({ testFilter, ...options }) => {
    const own = basename(options.activeMutant.fileName).replace(/\.ts$/, '.test.ts')
    const isOwn = (test) => Number(basename(test) === own)
    return run({ ...options, testFilter: testFilter?.toSorted((a, b) => isOwn(b) - isOwn(a)) })
  }
  return runner
}
factory.inject = tap.factory.inject

export const strykerPlugins = [{ ...tap, factory }]
export { strykerValidationSchema } from '@stryker-mutator/tap-runner'
