-- The texts of scripts as they were submitted. Jobs with the same text share a row.
create table atelier.job_texts (
  digest text primary key,
  content bytea not null,
  stored_at timestamptz not null default now()
);

-- No foreign key, because a job that is taken back after a failover may name a text that the database has lost.
alter table atelier.jobs add column text_digest text;
