-- A statement names its origin in the setting atelier.origin, as in src/database/stores/origin-setting.ts. The address
-- travels in the details, because nodes of the previous version move no other column to the log.
create or replace function atelier.audit(action text, user_name text, details jsonb) returns void language sql as $$
  insert into atelier.audit_inbox (action, user_name, actor, details)
  select $1, $2, origin ->> 'actor', jsonb_strip_nulls($3 || (origin - 'actor'))
  from (select coalesce(nullif(current_setting('atelier.origin', true), ''), '{}')::jsonb as origin) as setting
$$;

-- The fingerprint connects a refused token, whose row is gone, with its owner. See `tokenFingerprint`.
create or replace function atelier.audit_token() returns trigger language plpgsql as $$
begin
  if tg_op = 'INSERT' then
    perform atelier.audit('token.created', new.user_name, jsonb_build_object(
      'id', new.id, 'name', new.name, 'scopes', new.scopes, 'fingerprint', left(encode(new.token_hash, 'hex'), 12),
      'expiresAt', to_char(new.expires_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')));
  elsif old.expires_at is null or old.expires_at > now() then
    perform atelier.audit('token.revoked', old.user_name, jsonb_build_object(
      'id', old.id, 'name', old.name, 'fingerprint', left(encode(old.token_hash, 'hex'), 12)));
  end if;
  return null;
end
$$;

-- Returns 'site' or 'node' if the sessions other than this one have reached that limit; a null limit is none. Like
-- count_sessions it holds a lock until its transaction ends, so that of several starts each counts those before it.
create function atelier.reached_capacity(of_session text, of_node text, site_most integer, node_most integer) returns text
language plpgsql volatile as $$
begin
  if site_most is null and node_most is null then
    return null;
  end if;
  perform pg_advisory_xact_lock(hashtext('atelier.capacity'), 0);
  return (
    select case
      when count(*) >= site_most then 'site'
      when count(*) filter (where node = of_node and cluster is null) >= node_most then 'node'
    end
    from atelier.sessions where id <> of_session and state not in ('Stopped', 'Failed'));
end
$$;
