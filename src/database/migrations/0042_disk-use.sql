-- The last reading of the user's quota and file systems, which the user's own account has reported, and its time.
alter table atelier.users add column disk jsonb, add column disk_read_at timestamptz;
