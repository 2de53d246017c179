import t from 'tap'
import { judgeGpus } from '../../../src/monitoring/doctor/server/gpus.ts'
import { reportOf } from '../../fixtures/gpus/gpu-report.ts'

for (const [report, result, says] of [
  [reportOf([null, null]), 'ok', /assigns 2 GPUs/],
  [undefined, 'failed', /running Launcher does not assign/],
  [reportOf([null], { denyProblem: 'EROFS' }), 'failed', /cannot deny GPUs.*: EROFS/],
  [reportOf([null], { readProblem: 'It failed.' }), 'failed', /get a GPU.* It failed\./],
  [reportOf([]), 'failed', /MIG/],
  [reportOf([null], { unconfined: 3 }), 'warning', /started earlier.* 3 /],
] as const) {
  t.test(`the check of GPUs says: ${says.source}`, async (t) => {
    t.match(judgeGpus(report), { result, says })
  })
}
