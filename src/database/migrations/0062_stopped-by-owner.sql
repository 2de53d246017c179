-- A job that its owner has stopped is no failure, unlike one that a limit, a maintenance or an administrator has ended.
alter table atelier.jobs add column is_stopped_by_owner boolean;
update atelier.jobs set is_stopped_by_owner = true where desired <> 'running' and reason ilike '%its owner%';
