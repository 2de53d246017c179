/** Returns the address of the dialog that publishes a path, a job or a schedule. */
export function publishAddress(
  source: Readonly<Partial<Record<'path' | 'job' | 'schedule' | 'name', string>>>,
): string {
  return `/publications?${new URLSearchParams(source).toString()}`
}

export function manageAddress(id: string): string {
  return `/publications/${id}?manage`
}
