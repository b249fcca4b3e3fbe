-- Why: refunds and disputes that begin at the provider count as soon as the provider tells of them.
-- Code before this migration still works: it reads none of these columns.

alter table payments
    add column reversals_at   timestamptz, -- when the provider is asked what went back; null: after its next notice
    add column reversal_looks int not null default 0;
create index payments_with_reversals on payments (reversals_at) where reversals_at is not null and state = 'succeeded';

alter table disputes
    add column object_id text, -- the provider's; null: staff have recorded the dispute
    add constraint disputes_once unique (payment_id, object_id);

-- A refund whose notice is lost counts at the next comparison, so lists are compared each hour.
alter table provider_accounts alter column compare_at set default now() + interval '1 hour';
