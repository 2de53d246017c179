const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu

/**
 * Writes characters as `\u001b` with which users could control a terminal, begin a line or reverse
 * text. A line of JSON keeps its meaning.
 */
export function visibleText(text: string): string {
  return text.replaceAll(INVISIBLE, (character) =>
    character.replaceAll(
      /[^]/g,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
    ),
  )
}
