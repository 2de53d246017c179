-- What the node's Launcher says about the GPUs of its server, as in src/launcher/gpu-report.ts; null if it assigns none.
alter table atelier.nodes add column gpus jsonb;

-- The last measured use of the run's GPUs in percent of one, and the time in which they were busy, added up over them.
alter table atelier.usage add column gpu_percent double precision;
alter table atelier.usage add column gpu_seconds double precision not null default 0;
