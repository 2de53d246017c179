-- The name of the person, as the identity provider has last sent it.
alter table atelier.openid_users add column real_name text;
