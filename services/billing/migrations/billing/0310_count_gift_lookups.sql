-- Why: the answer to a gift tells whether somebody here has an address, so an author gets few of them a day.
-- Code before this migration still works: it only adds a table.

create table gift_lookups (
    asked_by text not null, -- as the audit log has it
    asked_at timestamptz not null default now()
);
create index gift_lookups_by_asker on gift_lookups (asked_by, asked_at);
