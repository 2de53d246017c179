alter table atelier.teams
  -- The value of `repairs` for which an owner has allowed copies.
  add column copying_repair integer,
  -- True until the files of an adopted folder have the team's permissions.
  add column is_adopting boolean not null default false;
