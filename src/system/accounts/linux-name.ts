/** The names that useradd and groupadd accept on all supported systems. Digits alone would be an id. */
export const LINUX_NAME = /^(?!\d+$)\w[\w.-]{0,31}$/

const READABLE_LENGTH = 25

/**
 * Returns the name of the account or group for a name of an identity provider. The result depends on nothing else, so
 * `o'brien` never takes the name of an `obrien` who signs in later. Stored users depend on this rule: never change it.
 */
export function linuxName(sent: string): string {
  if (LINUX_NAME.test(sent)) return sent
  if (/^\d{1,29}$/.test(sent)) return `id-${sent}`
  const readable = sent
    .normalize('NFKD')
    .toLowerCase()
    .replace(/@.*/s, '')
    .replaceAll(/[\s/:+]+/g, '-')
    .replaceAll(/[^\w.-]/g, '')
    .replace(/^[.-]+/, '')
    .slice(0, READABLE_LENGTH)
  return `${readable || 'id'}-${checksum(sent.normalize('NFC'))}`
}

/**
 * Returns whether two names can come from one name of a provider in different letter case. The checksum hides the rest, so
 * use it only for names that are known to be one person's.
 */
export function isRespelled(name: string, earlier: string): boolean {
  const stem = (text: string) => text.toLowerCase().replace(/-[\da-f]{6}$/, '-')
  return stem(name) === stem(earlier)
}

/** Six digits of FNV-1a, which browsers can compute too. It need not resist attacks: each account knows its owner. */
function checksum(text: string): string {
  const bytes = new TextEncoder().encode(text)
  const hash = bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01_00_01_93), 0x81_1c_9d_c5)
  return (hash & 0xff_ff_ff).toString(16).padStart(6, '0')
}
