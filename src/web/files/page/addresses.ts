export function folderAddress(path: string): string {
  return `/files?${new URLSearchParams({ path }).toString()}`
}

export function viewAddress(path: string): string {
  return `/files/view?${new URLSearchParams({ path }).toString()}`
}

/** Returns the address of the versions of a file, or of all files. */
export function versionsAddress(path?: string): string {
  return `/files/versions${path === undefined ? '' : `?${new URLSearchParams({ path }).toString()}`}`
}

/** Returns the address of a file's bytes. */
export function contentAddress(path: string): string {
  return `/api/v1/files/content?${new URLSearchParams({ path }).toString()}`
}

/** Returns the address from which a file, or a folder as an archive, is downloaded. */
export function downloadAddress(path: string, kind: 'directory' | 'file' | 'other'): string {
  const query = new URLSearchParams({ path }).toString()
  return `/api/v1/files/${kind === 'directory' ? 'archive' : 'content'}?${query}`
}

/** Starts the download of several files or folders, one after the other. */
export async function downloadAll(
  entries: readonly { readonly path: string; readonly kind: 'directory' | 'file' | 'other' }[],
): Promise<void> {
  for (const { path, kind } of entries) {
    const link = document.createElement('a')
    link.href = downloadAddress(path, kind)
    link.download = ''
    link.click()
    // Browsers drop downloads that start at the same time.
    await new Promise((resolve) => setTimeout(resolve, 300))
  }
}

/** True for a path that is text, which IDEs and jobs need. */
export function isTextPath(path: string): boolean {
  return path.startsWith('/')
}
