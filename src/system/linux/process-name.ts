/** Returns the name of a process with question marks for characters other than printable ASCII. */
export function printableName(name: string): string {
  // Node names its process after its first thread. Version 24, which VS Code uses, leaves out the prefix.
  return /^(node-)?MainThread$/.test(name) ? 'node' : name.replace(/[^\x20-\x7e]/g, '?')
}
