// Atelier's API knows files by their whole paths, and Jupyter by their paths below its top folder.
import type { App } from './jupyterlab.ts'

/** Returns the path of Jupyter's top folder, with a slash at its end. */
export async function findRoot(app: App): Promise<string> {
  const { baseUrl, init } = app.serviceManager.serverSettings
  const response = await fetch(`${baseUrl}api/atelier/root`, init)
  if (!response.ok) throw new Error('Atelier cannot find out where this session stores its files.')
  return ((await response.json()) as string).replace(/\/?$/, '/')
}
