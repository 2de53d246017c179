// Import this file with `import()`, so that only servers with SAML load the libraries. They are CommonJS, and in the bundle a
// direct `import()` of such a package lacks its named exports.
export {
  generateServiceProviderMetadata,
  SAML,
  SamlStatusError,
  ValidateInResponseTo,
} from '@node-saml/node-saml'
export { parseStringPromise, processors } from 'xml2js'
