import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { ApiUser } from '../../test/fixtures/api.ts'

const PACK = fileURLToPath(
  new URL('../../../test/fixtures/images/pack-programs.sh', import.meta.url),
)

interface Images {
  readonly items: readonly {
    readonly nodes: readonly { state: string; problem: string | null }[]
  }[]
}

/** Adds an image with this machine's own programs, and returns the fields that choose it. Needs root. */
export async function addImage(administrator: ApiUser, folder: string): Promise<object> {
  const file = join(folder, 'image.tar')
  await execa(PACK, [file, 'bench', process.execPath])
  const image = { name: 'bench', source: `oci-archive:${file}` }
  const added = await administrator.request('POST', '/api/v1/images', image)
  if (added.status !== 201) throw new Error(`the image was refused: ${JSON.stringify(added.body)}`)
  for (;;) {
    const { body } = await administrator.request<Images>('GET', '/api/v1/images')
    const { state, problem } = body.items[0]?.nodes[0] ?? {}
    if (state === 'ready') return { options: { image: image.name } }
    if (problem) throw new Error(problem)
    await delay(200)
  }
}
