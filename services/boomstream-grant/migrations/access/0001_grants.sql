-- Access grants, the state of their Boomstream requests, and the queue of students to reconcile.

-- Students to reconcile. Handlers only write here; a worker takes a row with FOR UPDATE SKIP LOCKED, reconciles the
-- student in the same transaction and deletes it. Rows live for milliseconds, so vacuum runs early.
create table reconcile_queue (
    user_id uuid primary key,
    priority text not null check (priority in ('fresh', 'backfill')),
    since timestamptz not null default now()
) with (
    fillfactor = 70,
    autovacuum_vacuum_threshold = 1000,
    autovacuum_vacuum_scale_factor = 0,
    autovacuum_vacuum_cost_delay = 0
);
create index reconcile_queue_by_lane on reconcile_queue (priority, since);

-- One row per reconciled account. Every change to a student's grants or buyers holds this row's lock, so a worker that
-- reads them never races with a response that is being stored.
create table students (
    user_id uuid primary key,
    stepik_user_id bigint,
    -- When the account was created, or linked to Stepik if that was later. Older passes are backfill.
    linked_at timestamptz not null,
    reconciled_at timestamptz not null default now(), -- updated at most every few minutes
    recheck_at timestamptz -- when the next after_days date is due
) with (fillfactor = 70);
create index students_to_look_at on students (recheck_at) where recheck_at is not null;

-- A grant: (student, course, lesson, subscription). It is confirmed when each of its scopes has a live buyer, and stays
-- confirmed when the author changes the lesson's videos.
create table grants (
    grant_id uuid primary key,
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint not null,
    subscription_code text not null,
    boom_media text not null,
    stepik_user_id bigint,
    state text not null check (state in ('pending', 'requested', 'confirmed', 'failed', 'revoked')),
    -- Closed by a person, but Boomstream has not confirmed that the buyer is deleted. Our own pages have closed it
    -- already: v_lesson_decision says so.
    closing boolean not null default false,
    cause text not null,
    priority text not null check (priority in ('fresh', 'backfill')),
    attempts int not null default 0, -- calls that reached Boomstream
    provider_reason text,
    next_attempt_at timestamptz,
    earliest_passed_at timestamptz,
    latest_passed_at timestamptz,
    seen_at timestamptz,
    queued_at timestamptz not null default now(),
    requested_at timestamptz,
    request_deadline timestamptz,
    confirmed_at timestamptz,
    failed_at timestamptz,
    revoked_at timestamptz,
    revoked_by text,
    revoke_reason text,
    end_date timestamptz,
    buyer_id uuid,
    updated_at timestamptz not null default now(),
    entitled_by text, -- the slice on whose entitlement the grant depends; revoked_by names it when that has ended
    is_migration boolean not null default false, -- the lesson was unlocked before, so no event is published for this grant
    videos text[] not null default '{}', -- the lesson's videos in this subscription
    scopes text[] not null default '{*}', -- of the buyers that it needs
    playable_scopes text[] not null default '{*}', -- those with a live buyer; empty unless confirmed and not closing
    adopted_at timestamptz, -- when it stopped depending on an entitlement
    constraint grants_once unique (user_id, course_id, lesson_id, subscription_code),
    constraint grants_closing check (not closing or state = 'confirmed'),
    constraint grants_revoked_by check ((revoked_by is not null) = (closing or state = 'revoked'))
) with (fillfactor = 70);
create index grants_unfinished on grants (course_id, priority) where state in ('pending', 'requested', 'failed');
-- A course's statistics count v_grants from these two alone, so they repeat the view's condition.
create index grants_confirmed on grants (course_id, lesson_id, user_id)
    where state = 'confirmed' and entitled_by is distinct from 'canary';
create index grants_by_confirmation on grants (course_id, confirmed_at) include (priority, earliest_passed_at)
    where confirmed_at is not null and entitled_by is distinct from 'canary';
-- Finds grants whose entitlement may have ended while a Boomstream call was in flight.
create index grants_to_look_at_again on grants (user_id) where entitled_by is not null and (state = 'requested' or closing);

-- A student's buyer record at Boomstream. A call's parameters are stored here before it is sent. `call_number` numbers the
-- calls, so that a late response is not mistaken for that of a later call.
create table buyers (
    buyer_id uuid primary key,
    user_id uuid not null,
    course_id bigint not null, -- whose key is used
    subscription_code text not null,
    boom_media text not null,
    state text not null check (state in ('pending', 'requested', 'live', 'closing', 'gone')),
    priority text not null check (priority in ('fresh', 'backfill')),
    boom_code_version int not null default 0, -- of the code in the box, or of the last one that was rejected
    hash_ciphertext bytea, -- encrypted: (access.buyers, hash_ciphertext, buyer_id)
    ends_at timestamptz not null, -- the requested expiry
    end_date timestamptz, -- the expiry that Boomstream returned
    due_at timestamptz, -- when the next call is due; null: nothing to do
    extend boolean not null default false, -- live, and the call to make is updatebuyer
    call_number int not null default 0,
    requested_at timestamptz,
    request_deadline timestamptz, -- a call is in flight; past: its outcome is unknown
    failures int not null default 0, -- rejections in a row
    unsent_count int not null default 0, -- calls in a row that never reached Boomstream
    reason text,
    created_at timestamptz not null default now(),
    settled_at timestamptz not null default now(), -- reached this state, or its last call ended
    verify_after timestamptz, -- a move that Boomstream has accepted: its list may be read from then on
    activations_left int, -- the last seen `Recovery` value; null: Boomstream did not report it
    max_activations int, -- the highest ever seen: 0 means "used up" only below a higher one
    activations_exhausted_at timestamptz, -- when the activations ran out
    renew boolean not null default false, -- live, and updatebuyer must add activations
    uses_alias_email boolean not null default false, -- has a generated address, because the student's cannot hold this code
    hash_hmac bytea, -- identifies the code in hash_ciphertext without revealing it
    migration_due_at timestamptz, -- several projects share its code; migration is due from this time
    replaced_buyer_id uuid, -- the buyer with a shared code that this one replaces
    needs_migration_from_group boolean not null default false, -- in a group, and unlocks videos that have gone to a single subscription
    is_selected_for_migration boolean not null default false, -- selected for migration
    is_deferred boolean not null default false, -- bulk work or a later call of a purchase: it yields to all other calls of its queue
    scope text not null default '*', -- the one video that its code unlocks; '*' in a group
    -- Wanted or closing after a call of unknown outcome, so Boomstream may or may not have it.
    is_uncertain boolean not null default false,
    failing_since timestamptz, -- the first of several unsuccessful calls in a row; valid while failures + misses > 0
    is_repeat boolean not null default false, -- with `extend`: the next call repeats addbuyer (storage/stalled_players.hpp)
    repeated_at timestamptz, -- when a stalled player last asked for that
    constraint buyers_asked check (state <> 'requested' or request_deadline is not null),
    constraint buyers_known_hash check (state not in ('requested', 'live', 'closing') or hash_ciphertext is not null)
) with (fillfactor = 60);
create index buyers_of_student on buyers (user_id, subscription_code, scope);
create unique index one_live_buyer on buyers (user_id, subscription_code, scope) where state = 'live';
create unique index one_coming_buyer on buyers (user_id, subscription_code, scope) where state in ('pending', 'requested');
-- The claim: at most one call at a time for a (student, subscription, scope), by whichever instance.
create unique index one_call_in_flight on buyers (user_id, subscription_code, scope) where request_deadline is not null;
create index buyers_in_flight on buyers (request_deadline) where request_deadline is not null;
create index buyers_of_subscription on buyers (subscription_code);
create index buyers_to_read on buyers (verify_after) where verify_after is not null;
create index buyers_to_extend on buyers (course_id) where extend;
create index buyers_used_up on buyers (user_id) where activations_exhausted_at is not null;
-- New buyers that did not get the subscription's device limit.
create index buyers_without_activations on buyers (subscription_code) where max_activations = 0 and state = 'live';
create index buyers_to_move on buyers (subscription_code, user_id)
    where migration_due_at is not null and state in ('live', 'closing');
create index buyers_moved on buyers (replaced_buyer_id) where replaced_buyer_id is not null;
-- Not unique: a student has the same code in all groups of a project.
create index buyers_by_code on buyers (hash_hmac) where hash_hmac is not null;
create index buyers_failing on buyers (course_id) where failures + unsent_count > 0;
create index buyers_due on buyers (course_id, priority, is_deferred, due_at) where due_at is not null;
create index buyers_leaving_groups on buyers (course_id) where needs_migration_from_group and state <> 'gone';
create index buyers_that_stay on buyers (user_id) where is_selected_for_migration and state = 'closing';

-- The latest rule verdict per lesson, which explains why it is locked.
create table lesson_decisions (
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint not null,
    open boolean not null,
    reason text not null,
    detail text not null,
    decided_at timestamptz not null default now(),
    primary key (user_id, course_id, lesson_id)
) with (fillfactor = 85);
create index lesson_decisions_locked on lesson_decisions (user_id) where reason = 'locked_manually';
create index lesson_decisions_without_video on lesson_decisions (course_id, lesson_id) where reason = 'no_video';

-- When a video of a subscription was first seen attached to a lesson: passes older than that are backfill.
create table media_first_seen (
    course_id bigint not null,
    lesson_id bigint not null,
    subscription_code text not null,
    since timestamptz not null default now(),
    primary key (course_id, lesson_id, subscription_code)
);

-- Kept forever: the last manual request for a lesson overrides the rules, and a revoke is sticky.
create table requests (
    request_id uuid primary key,
    kind text not null,
    user_id uuid not null,
    course_id bigint not null,
    lesson_id bigint not null,
    actor text not null,
    reason text not null,
    requested_at timestamptz not null, -- when the user made it, so that arrival order does not matter
    state text not null default 'pending' check (state in ('pending', 'done', 'refused')),
    detail text not null default '',
    at timestamptz not null default now(), -- of `state`
    message_to_student text, -- what the student reads; the reason is for colleagues
    constraint requests_kind_check check (kind in ('grant', 'revoke', 'undone_grant', 'undone_revoke', 'reset'))
);
create index requests_of_student on requests (user_id);
create index requests_pending on requests (at) where state = 'pending';
