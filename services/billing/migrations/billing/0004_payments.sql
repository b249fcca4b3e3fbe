-- Payments, refunds, disputes, receipts and the ledger.
--
-- The planner inlines order_balance(). Keep it a single select in `language sql`, neither volatile nor strict.

-- Imbalances found by the ledger check; empty if everything balances.
create table ledger_errors (
    order_id uuid primary key,
    description text not null,
    found_at timestamptz not null default now()
);

create table ledger_check_cursor (
    -- one row: the cursor of the ledger check
    is_singleton boolean primary key default true check (is_singleton),
    last_entry_id bigint not null default 0, -- of the ledger
    last_order_number bigint not null default 0, -- the position among older orders, which are rechecked in a loop
    checked_at timestamptz,
    last_stock_id uuid -- null: the checker starts over
);
insert into ledger_check_cursor default values;

-- Sellers' accounts at payment providers.
create table provider_accounts (
    account_id uuid primary key,
    seller_id uuid not null references sellers,
    provider text not null, -- yookassa, crypto_pay, stars, transfer
    is_enabled boolean not null default true,
    settings jsonb not null, -- non-secret settings
    currencies text[] not null, -- accepted currencies
    payment_window interval not null, -- the payment window: how long an order stays open
    secret_ciphertext bytea,
    webhook_token text not null unique, -- part of the webhook URL
    checked_at timestamptz not null default now(), -- when the keys were verified
    last_error text not null default '', -- the provider's error
    reconciled_until timestamptz, -- reconciled up to this time
    -- A refund whose webhook is lost is recorded at the next reconciliation, so that runs hourly.
    next_reconciliation_at timestamptz not null default now() + interval '1 hour',
    created_at timestamptz not null default now(),
    webhook_secret_ciphertext bytea, -- Stripe signs its webhooks with a second secret
    -- These two are what the provider reports when the keys are saved, and at each reconciliation.
    is_test boolean not null default false,
    issues_receipts boolean not null default false,
    -- Whether buyers are offered automatic renewal. `rejected`: the provider has refused to save a payment method.
    renewal text not null default 'off' check (renewal in ('off', 'on', 'rejected')),
    secret_changed_at timestamptz not null default '-infinity',
    unique (seller_id, provider)
);

-- The row is committed before the provider is called. The caller holds a lease until `claimed_until`.
create table payments (
    payment_id uuid primary key,
    order_id uuid not null references orders,
    account_id uuid not null references provider_accounts,
    currency text not null,
    amount bigint not null check (amount > 0),
    state text not null default 'pending'
        check (state in ('pending', 'requested', 'open', 'succeeded', 'cancelled', 'failed')),
    provider_idempotency_key uuid not null, -- the idempotency key
    requested_at timestamptz, -- the first call with this key
    provider_object_id text, -- the provider's
    pay_url text not null default '',
    payment_instructions text not null default '', -- payment instructions, instead of a URL
    detail text not null default '', -- the provider's reason for a cancellation or failure
    next_check_at timestamptz, -- the next poll; null: wait for a webhook
    poll_count int not null default 0, -- polls since the last webhook
    claimed_until timestamptz,
    has_new_webhook boolean not null default false, -- a webhook arrived during a poll, so poll again
    created_at timestamptz not null default now(),
    succeeded_at timestamptz,
    next_reversal_check_at timestamptz, -- the next poll for refunds and disputes; null: wait for a webhook
    reversal_poll_count int not null default 0,
    reselected_at timestamptz, -- when the buyer chose this payment again; null: never
    is_prepayment boolean not null default false, -- as stated on the payment's receipt
    is_test boolean not null default false, -- stays when the account gets other keys
    saves_method boolean not null default false, -- asks the provider for a token that pays the renewals
    charged_method_token text, -- the token that this payment charges; empty: forgotten since; null: the buyer pays
    unique (account_id, provider_object_id) -- credited once
);
create index payments_by_order on payments (order_id);
create index payments_to_look_at on payments (next_check_at) where next_check_at is not null;
create index payments_with_reversals on payments (next_reversal_check_at) where next_reversal_check_at is not null and state = 'succeeded';

create table refunds (
    refund_id uuid primary key,
    payment_id uuid not null references payments,
    amount bigint not null check (amount > 0),
    state text not null default 'decided' check (state in ('decided', 'sent', 'returned', 'stuck')),
    decided_by text not null, -- a person, or "billing" for an automatic refund of surplus money
    reason text not null, -- an internal note
    provider_idempotency_key uuid not null,
    requested_at timestamptz,
    provider_object_id text,
    detail text not null default '', -- the provider's reason for the delay, or the proof of a manual refund
    next_check_at timestamptz, -- these as above
    poll_count int not null default 0,
    claimed_until timestamptz,
    has_new_webhook boolean not null default false,
    decided_at timestamptz not null default now(),
    returned_at timestamptz,
    unit_count int -- how many items it refunds; null: it refunds an amount
);
create index refunds_by_payment on refunds (payment_id);
create index refunds_to_look_at on refunds (next_check_at) where next_check_at is not null;

-- Chargebacks, open or closed.
create table disputes (
    dispute_id uuid primary key,
    payment_id uuid not null references payments,
    amount bigint not null check (amount > 0),
    state text not null default 'opened' check (state in ('opened', 'won', 'lost')),
    note text not null default '',
    opened_at timestamptz not null default now(),
    closed_at timestamptz,
    provider_object_id text, -- the provider's; null: staff have recorded the dispute
    constraint disputes_once unique (payment_id, provider_object_id)
);
create index disputes_by_payment on disputes (payment_id);

-- Discrepancies between a provider's records and ours, which staff resolve.
create table discrepancies (
    discrepancy_id uuid primary key,
    kind text not null check (kind in ('amount_mismatch', 'order_mismatch', 'unknown', 'not_paid', 'refunded_at_provider')),
    account_id uuid not null references provider_accounts,
    provider_object_id text not null,
    payment_id uuid references payments,
    order_id uuid references orders,
    our_amount bigint,
    our_currency text,
    provider_amount bigint,
    provider_currency text,
    found_at timestamptz not null default now(),
    settled_at timestamptz,
    settled_by text,
    remedy text check (remedy in ('credit', 'refund', 'fine')),
    unique (account_id, provider_object_id, kind)
);
create index discrepancies_to_settle on discrepancies (account_id) where settled_at is null;

-- Double entry: the entries of one ledger transaction (`transaction_key`) sum to 0. Rows are never updated or deleted.
create table ledger (
    entry_id bigint generated always as identity primary key,
    transaction_key text not null, -- the transaction's key, posted once: "payment/<id>/received"
    account text not null check (account in ('provider', 'buyer', 'sales', 'fees', 'disputes')),
    seller_id uuid not null,
    provider text, -- of the account 'provider'
    currency text not null,
    amount bigint not null check (amount <> 0), -- positive: into the account; negative: out of it
    order_id uuid not null,
    at timestamptz not null default now(),
    unique (transaction_key, account)
);
create index ledger_by_order on ledger (order_id);
create index ledger_by_day on ledger (seller_id, at);

create table refund_requests (
    order_id uuid primary key references orders on delete cascade,
    reason text not null,
    requested_at timestamptz not null default now(),
    state text not null default 'requested' check (state in ('requested', 'granted', 'declined')),
    answer text not null default '' -- why the seller declined
);

-- One row for each prepayment that has arrived. `not_needed`: everything was refunded before the event. `manual`: the
-- provider makes no receipts, or has rejected this receipt, so the seller issues it.
create table final_receipts (
    payment_id uuid primary key references payments on delete cascade, -- also the key of the call to the provider
    product_id uuid not null references products,
    state text not null default 'waiting' check (state in ('waiting', 'due', 'issued', 'manual', 'not_needed')),
    amount bigint, -- what was left of the payment on the day; null while it waits
    earlier_refund_ids uuid[] not null default '{}', -- which `amount` leaves out: these refunds return a prepayment
    due_at timestamptz,
    next_check_at timestamptz, -- when the provider is asked next
    poll_count int not null default 0,
    provider_object_id text, -- the provider's
    detail text not null default '' -- why the provider has rejected
);
create index final_receipts_that_wait on final_receipts (product_id) where state = 'waiting';
create index final_receipts_to_look_at on final_receipts (next_check_at) where next_check_at is not null;
create index final_receipts_by_hand on final_receipts (due_at) where state = 'manual';

-- Payments and refunds whose fiscal receipt the provider has not registered. A row is deleted when it does.
create table missing_receipts (
    receipt_id uuid primary key, -- the id of the payment or of the refund
    payment_id uuid not null references payments on delete cascade,
    provider_object_id text not null, -- the provider's id of the payment or of the refund
    amount bigint not null,
    status text not null check (status in ('pending', 'canceled', 'not_requested')),
    since timestamptz not null default now(), -- it has this status
    check_at timestamptz not null default now() -- while it is pending
);
create index missing_receipts_by_payment on missing_receipts (payment_id);
create index missing_receipts_to_check on missing_receipts (check_at) where status = 'pending';
create index missing_receipts_canceled on missing_receipts (since) where status = 'canceled';

-- The provider's token for charging the payer again. For Stars it is the first charge of a subscription at Telegram.
-- A row is deleted once the provider has forgotten the token.
create table saved_methods (
    payment_id uuid primary key references payments, -- the payment that saved it
    token text not null,
    detach_at timestamptz, -- the next attempt to revoke it at the provider; null: a subscription uses it
    detach_attempt_count int not null default 0,
    label text not null default '' -- "Visa •••• 4242"; empty: the provider names none
);
create index saved_methods_to_release on saved_methods (detach_at) where detach_at is not null;

-- Automatic renewal. The first order has the buyer, the product, the price and the wording of the agreement.
create table subscriptions (
    subscription_id uuid primary key references orders on delete cascade, -- the first order
    payment_id uuid not null references payments on delete cascade, -- whose saved method pays the renewals
    state text not null default 'active' check (state in ('active', 'past_due', 'cancelled')),
    period int not null default 1, -- the last one that was paid
    paid_until timestamptz not null, -- the end of the term that `renews_at` was planned for
    renews_at timestamptz not null, -- when billing or Telegram charges next
    is_renewal_reminder_sent boolean not null default false, -- of that charge
    -- Grace is counted in steps of a day rather than by a deadline, so that an outage uses none of it.
    grace_days_left int not null default 0,
    retry_at timestamptz, -- the next such step
    due_at timestamptz, -- when domain/renewal_decision.hpp is asked next
    created_at timestamptz not null default now(),
    cancelled_at timestamptz,
    cancel_reason text check (cancel_reason in
        ('buyer', 'seller', 'refund', 'dispute', 'erasure', 'goods_ended', 'replaced', 'payment_failed', 'method_revoked')),
    pending_cancel_reason text, -- of a cancellation that billing has yet to carry out; see cancel_after_restore()
    pending_cancel_period int not null default 0, -- a payment for a period up to this one came before that cancellation
    -- Why the next charge is postponed; see domain/period_usability.hpp.
    hold_reason text check (hold_reason in ('covered', 'blocked', 'unavailable', 'course_ending', 'archived', 'payment_setup')),
    held_at timestamptz, -- when the latest hold began
    postponed_until timestamptz, -- the next period counts from then at the earliest
    blocked_at timestamptz, -- since when a ban or a manual lock has kept the buyer from something that is paid for
    check ((state = 'cancelled') = (cancel_reason is not null))
);
create index subscriptions_blocked on subscriptions (blocked_at) where blocked_at is not null;
create index subscriptions_due on subscriptions (due_at) where due_at is not null;
