/**
 * Returns a test for names that contain a text, in any case. An accented letter matches in both of its forms: macOS
 * writes it as a letter and a separate accent, while keyboards write one character.
 */
export function nameFilter(text: string): (name: string) => boolean {
  const wanted = comparable(text.trim())
  return (name) => wanted === '' || comparable(name).includes(wanted)
}

function comparable(text: string): string {
  return text.toLowerCase().normalize('NFC')
}
