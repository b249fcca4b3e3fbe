// Identifies the senders of many updates at once, with each chat's active prompt, and stores new names and chats.
#pragma once

#include "domain/update.hpp"
#include "storage/chat_prompts.hpp"
#include "storage/student_account_lookup.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct update_sender
{
    std::string bot;
    telegram_user user;
    std::int64_t chat_id = 0;
    bool is_group_chatter = false; // talks to others in a group, so the name is not kept
};

struct identity
{
    std::optional<student> account;
    std::optional<chat_prompt> prompt;
    std::string language; // chosen before there was an account; empty: none
};

// One identity per sender, in order. An unreachable chat becomes reachable again when a person writes in it.
std::vector<identity> identify_users(db::transaction& tx, const std::vector<update_sender>& senders);

// Erases the data of people who have deleted their accounts: of `only_user_id`, or of all such people.
void erase_deleted_users(db::transaction& tx, const std::optional<base::uuid>& only_user_id = {});

// Erases the names of people without an account who have been silent for a month.
void purge_unlinked_users(db::transaction& tx);

// Like erasure, this runs whatever MODULES says: otherwise a merged account would lose its waiting gifts.
void merge_gift_recipients(db::transaction& tx, const base::uuid& from, const base::uuid& to);

} // namespace coursegate::telegram_bot
