-- publisher's posts are sent to channels once, and can be edited and withdrawn later.

-- What a channel must show for one placement, and what it shows.
create table channel_posts (
    placement_id uuid primary key,
    channel_id uuid not null,
    bot text not null, -- empty: the channel was unknown
    -- The request, from the post_requested with the highest revision.
    revision integer not null,
    attempt integer not null,
    body jsonb not null, -- parameters of sendMessage and editMessageText, without the ids
    link text not null, -- the button's URL, by which a search recognises the post; empty without a button
    sent_html text not null default '', -- then by the text of the last sendMessage, which `body` may no longer have
    not_after timestamptz,
    is_withdrawn boolean not null,
    -- sending: sendMessage may have been called, and has no response. unsure: the search could not tell. deleted: a
    -- person has deleted the post in Telegram.
    state text not null default 'waiting'
        check (state in ('waiting', 'sending', 'sent', 'unconfirmed', 'refused', 'missed', 'withdrawn', 'deleted')),
    reason text not null default '', -- Telegram's error text. With 'sent': why the last revision is not shown
    due_at timestamptz, -- of the next call, or the end of a call's claim; null: nothing is to be done
    call_number integer not null default 0, -- only the response to the latest call counts
    method text, -- of the call that has no response yet
    last_attempted_revision integer, -- what the last sendMessage, edit or deletion was for
    consecutive_failure_count integer not null default 0, -- in a row
    chat_id bigint,
    message_id bigint,
    sent_at timestamptz, -- of the last sendMessage
    is_interrupted boolean not null default false, -- the last sendMessage has ended without Telegram's response
    is_undeletable boolean not null default false,
    -- The search for a post in the state 'sending': ids up to last_searched_message_id are not the post.
    last_searched_message_id bigint,
    previous_message_id bigint, -- the bot's highest id in the chat that was known when the last sendMessage began
    last_unrelated_message_id bigint, -- the highest id at which the search has found another message
    unrelated_message_count integer not null default 0,
    created_at timestamptz not null default now()
);
create index channel_posts_due on channel_posts (due_at) where due_at is not null;
create index channel_posts_by_message on channel_posts (chat_id, message_id);

create table post_rate_limits (
    channel_id uuid primary key references channels on delete cascade,
    recent_call_times timestamptz[] not null default '{}', -- of the last minute, oldest first
    blocked_until timestamptz not null default 'epoch' -- after a 429
);
