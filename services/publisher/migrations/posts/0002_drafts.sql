-- Drafts by a language model. A call takes up to a minute and costs money, so the request waits in a row, which also
-- records the cost.

-- A model's proposal for a post. The post changes only when a person takes the proposal.
create table drafts (
    draft_id uuid primary key default gen_random_uuid(),
    post_id uuid references posts on delete set null, -- the cost outlives the post
    course_id bigint not null,
    kind text not null check (kind in ('picture', 'text')),
    prompt text not null,
    requested_by uuid,
    requested_at timestamptz not null default now(),
    state text not null default 'waiting' check (state in ('waiting', 'running', 'ready', 'failed')),
    due_at timestamptz not null default now(), -- of the next call; while running: when the call counts as lost
    calls integer not null default 0, -- fences an instance whose call has counted as lost
    tokens bigint not null, -- spent, and reserved for the next or running call
    rejected_answer text, -- the first response, if the rules rejected it; shown to nobody
    validation_feedback text, -- the feedback sent to the model about that response
    text text, -- with placeholders; has passed the rules
    picture bytea,
    failure text check (failure in ('rules', 'refusal', 'unavailable', 'key', 'quota', 'budget', 'gone')),
    finished_at timestamptz,
    check ((state = 'failed') = (failure is not null))
);
create index drafts_of_post on drafts (post_id, requested_at);
create index drafts_by_time on drafts (requested_at);
create index drafts_by_person on drafts (requested_by);
create index drafts_due on drafts (due_at) where state in ('waiting', 'running');
create unique index drafts_one_open on drafts (post_id, kind) where state in ('waiting', 'running');
