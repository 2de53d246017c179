import type { Config } from '../../config.ts'
import { AtelierError } from '../../errors.ts'
import {
  accountName,
  claimRules,
  type Identity,
  identityWith,
  isPlainName,
  joinNames,
} from '../openid/identity.ts'
import { attributeOf, elementsAt, textOf, type XmlElement } from './xml.ts'

/** The usual names of the attribute with a user's mail address. */
const MAIL_ATTRIBUTES = [
  'mail',
  'email',
  'urn:oid:0.9.2342.19200300.100.1.3',
  'http://schemas.xmlsoap.org/ws/2005/05/identity/claims/emailaddress',
]

/** The usual names of the attributes with the name of a person, and with its parts. */
const NAME_ATTRIBUTES = {
  whole: [
    'displayName',
    'urn:oid:2.16.840.1.113730.3.1.241',
    'http://schemas.microsoft.com/identity/claims/displayname',
  ],
  given: ['givenName', 'urn:oid:2.5.4.42'],
  family: ['sn', 'surname', 'urn:oid:2.5.4.4'],
}

/** The format of a NameID that always stands for the same person. */
export const PERSISTENT = 'urn:oasis:names:tc:SAML:2.0:nameid-format:persistent'
const TRANSIENT = 'urn:oasis:names:tc:SAML:2.0:nameid-format:transient'
/** In the configuration, this name stands for the NameID instead of an attribute. */
const NAME_ID = 'NameID'
const MAX_SUBJECT_LENGTH = 1024
/** Entra ID sends this attribute instead of the groups if there are too many. */
const GROUPS_ELSEWHERE = 'http://schemas.microsoft.com/claims/groups.link'

/** The standard names of LDAP's attributes, for providers that send no friendly names. */
const OIDS: ReadonlyMap<string, string> = new Map([
  ['uid', 'urn:oid:0.9.2342.19200300.100.1.1'],
  ['uidNumber', 'urn:oid:1.3.6.1.1.1.1.0'],
  ['gidNumber', 'urn:oid:1.3.6.1.1.1.1.1'],
  ['homeDirectory', 'urn:oid:1.3.6.1.1.1.1.3'],
])

interface AssertedUser {
  readonly identity: Identity
  /** The provider's lasting id of the person. */
  readonly subject: string
  /** Whether the provider left out the groups because there are too many. */
  readonly lacksGroups: boolean
}

/** Reads the user from a verified assertion. Throws ACCOUNT_REFUSED if it does not name a person and an account. */
export function userIn(
  assertion: XmlElement,
  config: Pick<Config, 'auth' | 'accounts'>,
): AssertedUser {
  const name = onlyValue(assertion, config.auth.saml_user_attribute, 'auth.saml_user_attribute')
  const { openid_domains: domains } = config.auth
  if (domains.length > 0 && isPlainName(name) && !config.auth.openid_trust_plain_names) {
    throw refused(
      `Only users of ${domains.join(', ')} may sign in here, and your identity provider sent a name without a domain. Ask your administrator to change auth.saml_user_attribute, or to set auth.openid_trust_plain_names.`,
    )
  }
  const first = (names: readonly string[]) => names.flatMap((name) => valuesOf(assertion, name))[0]
  const identity = identityWith(accountName(name, claimRules(config), 'auth.saml_user_attribute'), {
    groups: config.auth.saml_groups_attributes.flatMap((each) => valuesOf(assertion, each)),
    uid: valuesOf(assertion, 'uidNumber')[0],
    gid: valuesOf(assertion, 'gidNumber')[0],
    home: valuesOf(assertion, 'homeDirectory')[0],
    email: first(MAIL_ATTRIBUTES),
    realName:
      first(NAME_ATTRIBUTES.whole) ??
      joinNames(first(NAME_ATTRIBUTES.given), first(NAME_ATTRIBUTES.family)),
  })
  return {
    identity,
    subject: subjectIn(assertion, config.auth.saml_subject_attribute),
    lacksGroups: valuesOf(assertion, GROUPS_ELSEWHERE).length > 0,
  }
}

function subjectIn(assertion: XmlElement, attribute: string | undefined): string {
  const [nameId = {}] = elementsAt(assertion, 'Subject', 'NameID')
  const format = attributeOf(nameId, 'Format')
  if (attribute === undefined && format !== PERSISTENT) {
    const kind = format?.split(':').at(-1)?.slice(0, 40) ?? 'unspecified'
    throw refused(
      `Your identity provider does not identify you permanently: the format of its NameID is ${kind}. Ask your administrator to choose the format persistent there, or to set auth.saml_subject_attribute.`,
    )
  }
  const subject = onlyValue(assertion, attribute ?? NAME_ID, 'auth.saml_subject_attribute')
  if (subject.length <= MAX_SUBJECT_LENGTH && !/\p{Cc}/u.test(subject)) return subject
  throw refused(
    'Your identity provider sent an id that is too long or has control characters. Ask your administrator to change auth.saml_subject_attribute.',
  )
}

function onlyValue(assertion: XmlElement, name: string, key: string): string {
  const [value, ...more] = new Set(valuesOf(assertion, name))
  if (value !== undefined && more.length === 0) return value
  const ask = `Ask your administrator to correct this at the provider, or to change ${key}.`
  if (value !== undefined) {
    throw refused(`Your identity provider sent several values of the attribute ${name}. ${ask}`)
  }
  if (name === NAME_ID) {
    throw refused(`Your identity provider sent no NameID, or a transient one. ${ask}`)
  }
  const sent = new Set(attributesIn(assertion).map((each) => attributeOf(each, 'Name')))
  const list = [...sent].join(', ').slice(0, 1000) || 'no attributes'
  throw refused(
    `Your identity provider did not send the attribute ${name}. It sent ${list}. ${ask}`,
  )
}

/** Returns the values of all attributes with this name. Keycloak, for example, sends one attribute for each group. */
function valuesOf(assertion: XmlElement, name: string): readonly string[] {
  return valueElements(assertion, name)
    .filter((value) => attributeOf(value, 'Format') !== TRANSIENT)
    .map(textOf)
    .filter((text) => text !== '')
}

function valueElements(assertion: XmlElement, name: string): readonly XmlElement[] {
  if (name === NAME_ID) return elementsAt(assertion, 'Subject', 'NameID')
  const having = (field: string, wanted: string | undefined) =>
    attributesIn(assertion).filter((each) => wanted && attributeOf(each, field) === wanted)
  const choices = [
    having('Name', name),
    having('Name', OIDS.get(name)),
    having('FriendlyName', name),
  ]
  return (choices.find((found) => found.length > 0) ?? [])
    .flatMap((attribute) => elementsAt(attribute, 'AttributeValue'))
    // The value of eduPersonTargetedID is a NameID.
    .map((value) => elementsAt(value, 'NameID')[0] ?? value)
}

function attributesIn(assertion: XmlElement): readonly XmlElement[] {
  return elementsAt(assertion, 'AttributeStatement', 'Attribute')
}

function refused(why: string): AtelierError {
  return new AtelierError('ACCOUNT_REFUSED', why)
}
