-- Why: authors sell closed channels and groups, and post in channels.

-- A channel or group in which a bot is, or was, an administrator.
create table channels (
    channel_id uuid primary key default gen_random_uuid(), -- also its item_id as goods
    bot text not null,
    chat_id bigint not null,
    kind text not null check (kind in ('channel', 'group')),
    title text not null,
    username text, -- null: the chat is closed
    -- The bot's rights. All are false once the bot is no administrator.
    can_post boolean not null default false,
    can_invite boolean not null default false,
    can_restrict boolean not null default false,
    added_by bigint,  -- Telegram's id of the person who made the bot an administrator
    course_id bigint, -- the course whose staff manage the channel; null until the author has chosen one
    created_at timestamptz not null default now(),
    unique (bot, chat_id)
);

create view v_channels as
    select channel_id, bot, chat_id, kind, title, username, can_post, course_id from channels where course_id is not null;
