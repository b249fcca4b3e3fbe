-- The API key under which a new buyer's code was chosen, as in seen_subscriptions. Null: not known.
alter table buyers add column key_digest text;
