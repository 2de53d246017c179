import { run, type Step, type StepContext } from '../step.ts'

/** Installs the IDEs that are missing. */
export function idesStep({ answers: { ides }, idesFile, server }: StepContext): Step {
  return {
    name: 'ides',
    title: idesFile === undefined ? 'The IDEs (the download takes some minutes)' : 'The IDEs',
    inputs: ides,
    plan: () =>
      idesFile === undefined
        ? { actions: [run('atelier', 'ide', 'install', '--missing', ...ides)] }
        : {
            conflicts: [!server.stat(idesFile)?.isFile && `There is no file ${idesFile}.`],
            actions: [run('atelier', 'ide', 'unpack', idesFile)],
          },
  }
}
