import { Text } from '@mantine/core'
import { Suspense, type ReactNode } from 'react'
import { useLocation } from 'wouter'
import type { PublicationJson, VersionJson } from '../../api/publications/publication-json.ts'
import { IDE_SANDBOX } from '../../auth/sandbox-policy.ts'
import { folderAddress } from '../files/page/addresses.ts'
import { chooseView, extensionOf } from '../files/view/choose-view.ts'
import { FileContent } from '../files/view/file-content.tsx'
import { FileAddress, Placeholder } from '../files/view/file-query.tsx'
import styles from '../files/view/view.module.css'
import { SmallButton } from '../shell/buttons.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { useAction } from './use-publications.ts'

export function entryAddress({ url }: PublicationJson, { entry }: VersionJson): string {
  return url + encodeURIComponent(entry)
}

/** Shows a published notebook or file. */
export function PublicationContent({
  publication,
  version,
}: {
  publication: PublicationJson
  version: VersionJson
}): ReactNode {
  const { entry, form } = version
  const address = entryAddress(publication, version)
  const frame = { title: entry, className: styles['page'] }
  if (form === 'notebook')
    return (
      <iframe {...frame} src={`${address}?show`} sandbox={IDE_SANDBOX.replace('sandbox ', '')} />
    )
  // oxlint-disable-next-line react/iframe-missing-sandbox -- Browsers show no PDF in a sandbox.
  if (extensionOf(entry) === 'pdf') return <iframe {...frame} src={address} />
  if (chooseView(entry) === 'text') return <Text>Download {entry} to open it.</Text>
  return (
    <FileAddress value={() => address}>
      <Suspense fallback={<Placeholder />}>
        <FileContent path={entry} name={entry} />
      </Suspense>
    </FileAddress>
  )
}

export function CopyFiles({ publication }: { publication: PublicationJson }): ReactNode {
  const copy = useAction<{ folder: string }>(publication, 'POST', '/copy')
  const [, navigate] = useLocation()
  const start = (): void =>
    copy.mutate(undefined, {
      onSuccess: ({ folder }) => navigate(folderAddress(folder)),
      onError: (error) => showProblem('It could not be copied', error),
    })
  return (
    <SmallButton loading={copy.isPending} onClick={start}>
      Copy to my files
    </SmallButton>
  )
}
