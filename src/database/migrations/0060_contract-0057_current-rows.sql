-- Nodes before 0.5.0 do not work beside later ones. The name of this file keeps them from starting on this schema.
-- The statements complete the rows that those releases have stored.

update atelier.schedules set request = request || '{"options": null}' where not request ? 'options';

update atelier.kept_credentials set keep_alive_at = renew_at + interval '1 day' where keep_alive_at is null;

update atelier.teams set report = '{"unchanged": [], "taken": 0, "fingerprints": {}}' || report where report is not null;

update atelier.sessions
set coded_reason = jsonb_build_object('sentence', reason, 'code', case
  when starts_with(reason, 'It did not answer within') then 'start-timeout'
  when starts_with(reason, 'It ended before it was ready:') then 'ended-early'
  when starts_with(reason, 'No response from ') then 'host-silent' end)
where reason is not null and reason is distinct from coded_reason ->> 'sentence';

update atelier.sessions
set coded_stop_reason = jsonb_build_object('sentence', stop_reason, 'code',
  case when stop_reason like '% by an administrator.' then 'administrator' else 'limit' end)
where stop_reason is not null and stop_reason is distinct from coded_stop_reason ->> 'sentence';
