-- Why: everybody can refuse for good what an author sends them unasked.
-- Code before this migration still works: it adds a table and a view.

create table refused_senders (
    user_id    uuid        not null references users on delete cascade,
    sender     text        not null, -- 'user/<id>' of an author, or 'course/<id>'
    refused_at timestamptz not null default now(),
    primary key (user_id, sender)
);

create view v_refused_senders as select user_id, sender from refused_senders;
