-- The used one-time codes that sign browsers in at the own addresses of web apps.
create table atelier.used_app_codes (
  nonce text primary key,
  until timestamptz not null
);

-- For which users the owner has opened web apps, as in src/sessions/web-apps/app-sharing.ts; null if for nobody.
alter table atelier.sessions add column shared_apps jsonb;
