#include "storage/discard_rules.hpp"

#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr auto set_null = "update {table} set {column} = null where {lost}";
constexpr auto set_empty = "update {table} set {column} = '' where {lost}";
constexpr auto delete_rows = "delete from {table} where {lost}";

constexpr auto discard_sign_in_codes = R"(
    delete from lookup_key; delete from recovery_codes; delete from email_sign_ins; delete from telegram_codes;
    update play_links set expires_at = now() where expires_at > now();
    update users set initial_code_hmac = null, initial_code_expires_at = null where initial_code_hmac is not null)";

// A confirmed factor stays enabled. Otherwise the first factor alone would open the account.
constexpr auto lock_second_factors = R"(
    delete from second_factors where {lost} and confirmed_at is null;
    update second_factors set secret_ciphertext = '' where {lost})";

// The grants stay, so reconciliation adds new buyers. boomstream-grant's storage/lost_codes.hpp deletes the old ones.
// No student has code version 0, so an old buyer is never reused.
constexpr auto replace_buyers = R"(
    insert into reconcile_queue (user_id, rank)
      select distinct user_id, 'backfill'::student_rank from buyers where {lost} and state <> 'gone' on conflict do nothing;
    update grants g set state = 'pending', request_deadline = null, next_attempt_at = null, updated_at = now()
      where g.state in ('requested', 'failed') and exists (select from buyers b where {lost} and b.state <> 'gone'
        and b.user_id = g.user_id and b.subscription_code = g.subscription_code and b.scope = any (g.scopes));
    update buyers set state = 'gone', hash_hmac = null, boom_code_version = 0, due_at = null, request_deadline = null,
      extend = false, renew = false, is_repeat = false, failures = 0,
      unsent_count = 0, reason = null, settled_at = now(),
      hash_ciphertext = case when state in ('requested', 'live', 'closing') or state = 'pending' and is_uncertain
        then ''::bytea end
    where {lost})";

constexpr auto reconnect_stepik = "students of free courses are asked to connect Stepik again";
constexpr auto request_again = "people must request their sign-in links again";

// A slice's lookup key is the source of all its HMACs. The daemon generates a new one.
constexpr discard_rule rules[]{
    {"lookup_key.key_ciphertext", "internal keys", delete_rows},
    {"idempotency_keys.response_ciphertext", "saved responses to repeated requests", delete_rows},
    {"mail_queue.secret_ciphertext", "emails with a secret link", delete_rows, request_again},
    {"telegram.messages.secret_ciphertext", "Telegram messages with a secret link", delete_rows,
        request_again},

    {"accounts.lookup_key.key_ciphertext", "key of sign-in codes", discard_sign_in_codes,
        "sign-in codes and recovery codes stop working; passwords, sessions and API keys stay"},
    {"accounts.second_factors.secret_ciphertext", "two-factor secrets", lock_second_factors,
        "these people cannot sign in until you reset their second factor"},
    {"accounts.import_rows.code_ciphertext", "sign-in codes in student imports", set_null},
    {"accounts.stepik_connections.access_token_ciphertext", "Stepik tokens", set_empty, reconnect_stepik},
    {"accounts.stepik_connections.refresh_token_ciphertext", "Stepik tokens", set_empty, reconnect_stepik},
    {"learning.student_tokens.access_token_ciphertext", "Stepik tokens", set_empty, reconnect_stepik},
    {"learning.student_tokens.refresh_token_ciphertext", "Stepik tokens", set_empty, reconnect_stepik},
    {"catalog.courses.stepik_client_secret_ciphertext", "Stepik client secrets", set_empty},
    {"catalog.courses.boomstream_api_key_ciphertext", "Boomstream API keys", set_null},

    {"access.buyers.hash_ciphertext", "video access codes", replace_buyers,
        "these videos play again, with new codes, after the course's keys are entered"},
    {"access.preview_buyers.hash_ciphertext", "codes of staff previews", delete_rows},
    {"access.external_buyers.hash_ciphertext", "codes of external buyers", delete_rows,
        "the next comparison with Boomstream lists them again"},

    {"billing.provider_accounts.secret_ciphertext", "payment keys",
        "update provider_accounts set secret_ciphertext = null, last_error = 'SECRET_KEY was lost' where {lost}",
        "payments, refunds and renewals wait; subscriptions and saved cards stay"},
    {"billing.provider_accounts.webhook_secret_ciphertext", "Stripe webhook secrets", set_null},
    {"tickets.keys.private_key_ciphertext", "ticket signing keys", set_empty,
        "issued tickets stay valid, and a new key is generated"},
    {"tickets.lookup_key.key_ciphertext", "key of scanner links",
        "delete from lookup_key; update entrances set ended_at = now() where secret_hash is not null and ended_at is null",
        "all entrances are revoked; add them again"},
    {"rewards.keys.private_key_ciphertext", "certificate signing keys", set_empty,
        "issued certificates stay valid, and a new key is generated"},
    {"guests.lookup_key.key_ciphertext", "key of invitations", delete_rows,
        "invitation links change; send the unused ones again"},
    {"stage.lookup_key.key_ciphertext", "key of live streams", delete_rows,
        "stream keys change; copy them into the encoders again"},
    {"webhooks.webhooks.secret_ciphertext", "webhook secrets", set_empty,
        "deliveries fail, and are retried, until the secret is rotated"},
    {"webhooks.webhooks.old_secret_ciphertext", "previous webhook secrets",
        "update webhooks set old_secret_ciphertext = null, old_secret_expires_at = null where {lost}"},
};

} // namespace

const discard_rule& discard_rule_of(const slices::encrypted_column& column)
{
    const auto full = column.table + "." + column.column;
    for (const auto& name : {full, full.substr(full.find('.') + 1)})
        for (const auto& rule : rules)
            if (rule.column == name)
                return rule;
    throw std::logic_error(full + " has no rule in discard_rules.cpp");
}

} // namespace coursegate::ctl
