-- The API key under which a new buyer's code was chosen, as in seen_subscriptions. Null: not known.
alter table buyers add column key_digest text;

-- Boomstream does not know these yet, so they can simply get other codes.
update buyers set key_digest = '' where scope = '*' and state = 'pending' and not is_uncertain;
