import t from 'tap'
import { userIn } from '../../../src/auth/saml/assertion.ts'
import { elementsAt, parseXml } from '../../../src/auth/saml/xml.ts'
import {
  assertionXml,
  attribute,
  type Differences,
  samlConfig,
} from '../../fixtures/identity/saml-provider.ts'

async function userOf(differences: Differences, auth: Record<string, unknown> = {}) {
  const { before = String } = differences
  const xml = before(assertionXml(differences))
  const [assertion = {}] = elementsAt(await parseXml(xml), 'Assertion')
  return userIn(assertion, samlConfig(auth))
}

const ADA = attribute('uid', 'ada')
const refusal = (message: RegExp) => ({ code: 'ACCOUNT_REFUSED', message })

t.test('attributes give name, groups and ids, by name, OID or friendly name', async (t) => {
  const attributes = [
    attribute('urn:oid:0.9.2342.19200300.100.1.1', '\n ada \n'),
    attribute('groups', 'staff', ''),
    attribute('groups', 'urn:mace:example.com:lab'),
    attribute('Name="urn:oid:1.2.3" FriendlyName="roles"', 'editor'),
    attribute('urn:oid:1.3.6.1.1.1.1.0', '7001'),
    attribute('urn:oid:1.3.6.1.1.1.1.1', '700'),
    attribute('urn:oid:1.3.6.1.1.1.1.3', '/srv/ada'),
    attribute('FriendlyName="other"', 'no-group'),
  ]
  t.strictSame(await userOf({ attributes }, { saml_groups_attributes: ['groups', 'roles'] }), {
    identity: {
      user: 'ada',
      groups: ['staff', 'urn:mace:example.com:lab', 'editor'],
      uid: 7001,
      gid: 700,
      home: '/srv/ada',
    },
    subject: 'person-1',
    lacksGroups: false,
  })
})

t.test('exactly one value must name the account', async (t) => {
  await t.rejects(
    userOf({ attributes: [attribute('login', 'ada'), attribute('mail', 'a@b')] }),
    refusal(/did not send the attribute uid\. It sent login, mail\. .* auth\.saml_user_attribute/),
  )
  const many = Array.from({ length: 500 }, (_, at) => attribute(`name-${at}`, 'x'))
  await t.rejects(
    userOf({ attributes: many }),
    refusal(/It sent .{1000}\. Ask/),
    'a long list is cut',
  )
  await t.rejects(userOf({ attributes: [] }), refusal(/It sent no attributes/))
  await t.rejects(userOf({ attributes: [ADA, attribute('uid', 'bob')] }), refusal(/several values/))
  await t.rejects(
    userOf({ attributes: [attribute('uid', '../root')] }),
    refusal(/cannot be the name of an account\. .* auth\.saml_user_attribute/),
  )
  t.equal((await userOf({}, { saml_user_attribute: 'NameID' })).identity.user, 'person-1')
})

t.test('with domains, a name needs one of them unless plain names are trusted', async (t) => {
  const nameOf = async (sent: string, more = {}) => {
    const auth = { openid_domains: ['example.com'], ...more }
    return (await userOf({ attributes: [attribute('uid', sent)] }, auth)).identity.user
  }
  t.equal(await nameOf('Ada@example.com'), 'ada')
  await t.rejects(nameOf('ada@example.net'), refusal(/^Only users of example\.com/))
  await t.rejects(nameOf('ada'), refusal(/auth\.openid_trust_plain_names/))
  t.equal(await nameOf('ada', { openid_trust_plain_names: true }), 'ada')
})

t.test('a persistent NameID or a configured attribute identifies the person', async (t) => {
  for (const format of ['transient', 'emailAddress']) {
    await t.rejects(userOf({ format }), refusal(new RegExp(`${format}.*saml_subject_attribute`)))
  }
  const before = (xml: string) => xml.replace(/ Format="[^"]*"/, '')
  await t.rejects(userOf({ before }), refusal(/NameID is unspecified/))
  const subjectOf = async (format: string, name: string, value = 'id-7') => {
    const attributes = [ADA, attribute('subject-id', value)]
    return (await userOf({ format, attributes }, { saml_subject_attribute: name })).subject
  }
  t.equal(await subjectOf('transient', 'subject-id'), 'id-7')
  t.equal(await subjectOf('transient', 'subject-id', '<saml:NameID>id-8</saml:NameID>'), 'id-8')
  t.equal(await subjectOf('emailAddress', 'NameID'), 'person-1')
  await t.rejects(subjectOf('transient', 'NameID'), refusal(/transient.*saml_subject_attribute/))
  t.equal(await subjectOf('persistent', 'subject-id', 'x'.repeat(1024)), 'x'.repeat(1024))
  await t.rejects(subjectOf('persistent', 'subject-id', 'a&#9;b'), refusal(/control characters/))
  await t.rejects(subjectOf('persistent', 'subject-id', ''), refusal(/did not send/))
  await t.rejects(subjectOf('persistent', 'other'), refusal(/did not send the attribute other/))
  await t.rejects(subjectOf('persistent', 'subject-id', 'x'.repeat(1025)), refusal(/too long/))
})

t.test("Entra ID's link instead of groups is recognised", async (t) => {
  const link = attribute('http://schemas.microsoft.com/claims/groups.link', 'https://example.com/')
  t.equal((await userOf({ attributes: [ADA, link] })).lacksGroups, true)
})
