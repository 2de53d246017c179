/** Returns the paths of the runtime that a program names, as in `. "$ATELIER_RUNTIME/ides/session.sh"`. */
export function namedFiles(program: string): readonly string[] {
  return program.match(/(?<=\$ATELIER_RUNTIME\/)[\w./-]+/g) ?? []
}
