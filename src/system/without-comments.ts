/** Removes the lines that begin with `#`, except for `#!`, because programs appear in process lists and job records. */
export function withoutComments(program: string): string {
  return program.replaceAll(/^[ \t]*#(?!!).*\n/gm, '').trimStart()
}
