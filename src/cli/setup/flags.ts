type TextFlag =
  | 'site'
  | 'signIn'
  | 'admin'
  | 'adminPasswordFile'
  | 'issuer'
  | 'clientId'
  | 'clientSecretFile'
  | 'groups'
  | 'adminGroup'
  | 'certificate'
  | 'certificateFile'
  | 'keyFile'
  | 'email'
  | 'acmeServer'
  | 'appDomain'
  | 'appCertificateFile'
  | 'appKeyFile'
  | 'databaseUrlFile'
  | 'homes'
  | 'closeHomes'
  | 'ides'
  | 'idesFile'
  | 'settings'
  | 'network'
  | 'balancer'
  | 'siteFile'
  | 'join'
  | 'follow'
  | 'restore'

/** The options of `atelier setup`, as they were typed. */
export type SetupFlags = Readonly<
  Partial<
    Record<TextFlag, string> &
      Record<'cluster' | 'dryRun' | 'promote' | 'remove' | 'checkFirst', boolean>
  >
>

export type FlagName = keyof SetupFlags

/** Returns an option as it is typed, such as --client-id for clientId. */
export function formatFlag(name: FlagName): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
}
