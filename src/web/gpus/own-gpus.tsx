import type { ReactNode } from 'react'
import type { GpuJson } from '../../api/nodes/gpus.ts'
import { useItems } from '../api/use-read.ts'
import { FinePrint } from '../shell/texts.ts'
import { gpuWords } from './gpu-words.ts'

const MEASURED_MS = 10_000

/** The GPUs that one of the user's sessions or jobs holds on a node, one on each line. */
export function OwnGpus({ id }: { id: string }): ReactNode {
  const { data = [] } = useItems<GpuJson>(['gpus'], '/gpus', { refetchInterval: MEASURED_MS })
  return data
    .filter(({ holder }) => holder?.id === id)
    .map((gpu) => (
      <FinePrint key={gpu.uuid} title={gpu.uuid}>
        {gpuWords(gpu)}
      </FinePrint>
    ))
}
