-- The SAML requests that the identity provider has answered, so that no node accepts a response twice.
create table atelier.saml_requests (
  id text primary key,
  expires_at timestamptz not null
);

create index saml_requests_expiry on atelier.saml_requests (expires_at);
