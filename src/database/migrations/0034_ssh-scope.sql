-- The scope that connects to sessions with SSH.
alter table atelier.api_tokens drop constraint api_tokens_scopes_check,
  add constraint api_tokens_scopes_check
  check (cardinality(scopes) > 0 and scopes <@ array['read', 'sessions', 'jobs', 'files', 'ssh', 'admin']);
