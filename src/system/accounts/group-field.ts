/** Returns the name of an identity provider's group as it stands in a file of the format group(5). */
export function groupField(name: string): string {
  return name.replaceAll(/[%:,]/g, encodeURIComponent)
}
