-- When an administrator asked the draining node to leave for good. From then on it accepts no work at all.
alter table atelier.nodes add column retiring_since timestamptz;

-- When the retiring node was found empty, so that its server may be switched off.
alter table atelier.nodes add column retired_at timestamptz;
