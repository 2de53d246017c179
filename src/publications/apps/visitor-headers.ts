/**
 * Returns the headers that tell an app who visits it. Shiny for R fills `session$user` from the third, and apps that were
 * written for Posit Connect read the fourth.
 */
export function visitorHeaders(
  user: string,
  groups: readonly string[],
): Readonly<Record<string, string>> {
  const json = JSON.stringify({ user, groups }).replaceAll(
    /[^\x20-\x7e]/g,
    (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  return {
    'x-atelier-user': encode(user),
    'x-atelier-groups': groups.map(encode).join(','),
    'shiny-server-credentials': json,
    'rstudio-connect-credentials': json,
  }
}

/** Headers have only ASCII, and a comma separates groups. */
function encode(name: string): string {
  return name.toWellFormed().replaceAll(/[^\x21-\x7e]|[%,]/gu, encodeURIComponent)
}
