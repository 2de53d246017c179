import { Command } from 'commander'
import t from 'tap'
import {
  parseGpus,
  parseMemory,
  type ResourceFlags,
  toResourceFields,
  withResources,
} from '../../src/cli/options/resource-flags.ts'

const read = (line: string) =>
  toResourceFields(
    withResources(new Command(), 'job')
      .parse(line.split(' ').filter(Boolean), { from: 'user' })
      .opts<ResourceFlags>(),
  )

t.test('the flags become the cluster, the profile and the options of a request', (t) => {
  t.same(read(''), {})
  t.same(read('--profile large --cluster Slurm'), { profile: 'large', cluster: 'Slurm' })
  const line = '--queue gpu --cpus 8 --memory 32G --gpus a100:2 --time 90m --account lab --qos fast'
  t.same(read(`${line} --constraint avx512 --image lab/r:4`), {
    options: {
      queue: 'gpu',
      cpus: 8,
      memoryMib: 32_768,
      gpus: 2,
      gpuType: 'a100',
      timeLimitSeconds: 5400,
      account: 'lab',
      qos: 'fast',
      constraint: 'avx512',
      image: 'lab/r:4',
    },
  })
  t.end()
})

t.test('accepts the usual forms of sizes and GPUs, and rejects others', (t) => {
  const sizes = { '512M': 512, '8G': 8192, '1.5gib': 1536, '1TB': 1_048_576 }
  for (const [text, mib] of Object.entries(sizes)) t.equal(parseMemory(text), mib, text)
  for (const text of ['8', '', 'G', '-1G', '0M']) t.throws(() => parseMemory(text), /such as 8G/)
  t.same(parseGpus('1'), { gpus: 1 })
  for (const text of ['0', 'a100', 'a100:', ':1']) t.throws(() => parseGpus(text), text)
  t.end()
})
