import type { Protections, Reader } from '../protections.ts'

/** Checks the protections that show without a change to any file. `page` is the HTML of the first page. */
export async function jupyterProtections(read: Reader, page: string): Promise<Protections> {
  const leftOut = await read('/api/atelier/left-out')
  return {
    'pages without the token': /"token":\s*""/.test(page),
    'shared folders': leftOut !== undefined && !/"(?:shared_folders|colleagues)\./.test(leftOut),
  }
}
