/** The part of the manual about each page, by the beginning of the page's path. The first match counts. */
const PARTS: readonly (readonly [path: RegExp, address: string])[] = [
  [/^\/jobs/, '/manual/users/jobs.html'],
  [/^\/schedules/, '/manual/users/jobs.html#schedules'],
  [/^\/files/, '/manual/users/files.html'],
  [/^\/tokens/, '/manual/users/api.html'],
  [/^\/client|\/ssh$/, '/manual/users/ssh.html'],
  [/^\/hub\//, '/manual/users/notebooks.html#links-that-open-a-repository'],
  [/^\/admin\/usage/, '/manual/administrators/dashboard.html#usage'],
  [/^\/admin\/notices/, '/manual/administrators/dashboard.html#notices'],
  [/^\/admin\/user/, '/manual/administrators/users.html#when-people-leave'],
  [/^\/admin\/audit/, '/manual/administrators/audit.html'],
  [/^\/admin/, '/manual/administrators/dashboard.html'],
  [/^\/cluster/, '/manual/administrators/nodes.html'],
  [/^\/$|^\/sessions\//, '/manual/users/sessions.html'],
]

/** Returns the address of the part of the manual that explains the page at this path. */
export function manualPage(path: string): string {
  return PARTS.find(([pattern]) => pattern.test(path))?.[1] ?? '/manual/'
}
