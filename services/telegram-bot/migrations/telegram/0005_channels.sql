-- Channels and groups. An author connects one by making the bot its administrator. A private one is sold, or given with
-- a course or a show.

-- A channel or group in which a bot is, or was, an administrator.
create table channels (
    channel_id uuid primary key default gen_random_uuid(), -- also its item_id as goods
    bot text not null,
    chat_id bigint not null,
    kind text not null check (kind in ('channel', 'group')),
    title text not null,
    username text, -- null: the chat is private
    -- The bot's rights. All are false once the bot is no administrator.
    can_post boolean not null default false,
    can_invite boolean not null default false,
    can_restrict boolean not null default false,
    added_by bigint, -- Telegram's id of the person who made the bot an administrator
    course_id bigint, -- the course whose staff manage the channel; null until the author has chosen one
    created_at timestamptz not null default now(),
    is_included_with_course boolean not null default false, -- the course's students have it
    -- Since when this bot has been an administrator; null: it is none. Telegram revokes an administrator's invite
    -- links with the role, so a link that is older than this time is dead.
    admin_since timestamptz,
    -- Not null: somebody outside the course has added the bot again. These are its rights, which it does not use.
    unapproved_admin_rights text[],
    checked_at timestamptz not null default now(), -- when Telegram last reported the bot's rights
    unique (bot, chat_id)
);
create unique index channels_by_chat on channels (chat_id); -- two bots would turn away each other's buyers
create index channels_by_course on channels (course_id);
create index channels_by_adder on channels (added_by);

-- A channel that comes with a show of its course.
create table channel_shows (
    channel_id uuid not null references channels on delete cascade,
    show_id uuid not null,
    primary key (channel_id, show_id)
);
create index on channel_shows (show_id);
