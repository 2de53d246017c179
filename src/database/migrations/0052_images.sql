-- The digests that the names of images have stood for. An old one stays, because "Run again" may ask for it.
create table atelier.images (
  name text not null,
  digest text not null,
  source text not null,
  -- When an administrator last added or updated the name with this digest. The latest row of a name is its current one.
  requested_at timestamptz not null default clock_timestamp(),
  primary key (name, digest)
);

-- Which of the images the node's server has, and why it lacks the others.
alter table atelier.nodes add column images jsonb;

-- The digest that the job's image had at the submission. Null on external clusters.
alter table atelier.jobs add column image_digest text;
