import type { Protections, Reader } from '../protections.ts'

/** Checks the effect of workspace-trust.js. `folder` must be shared, and not trusted by the user. */
export async function vscodeProtections(read: Reader, folder: string): Promise<Protections> {
  const page = (await read(`/?folder=${encodeURIComponent(folder)}`)) ?? ''
  // An empty window makes code-server forget the folder, which would otherwise become a recent project of the user.
  await read('/?ew=true')
  return { 'workspace trust': page.includes('&quot;enableWorkspaceTrust&quot;:true') }
}
