#include "storage/webhooks.hpp"

#include "domain/errors.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <stdexcept>

namespace coursegate::webhook_sender {

namespace {

// Serializes the checks of the limits, so that the second of two concurrent calls counts the first call's
// webhook.
constexpr db::statement lock_all{
    "webhooks.lock_all", "lock table webhooks.webhooks in share row exclusive mode"};

constexpr db::statement count_others{"webhooks.count_others", R"(
    select count(*) filter (where user_id is not distinct from $1::uuid) as user_webhooks,
      count(*) filter (where course_id = $2) as course_webhooks from webhooks.webhooks
    where webhook_id <> $3)"};

constexpr db::statement insert_webhook{"webhooks.insert_webhook",
    "insert into webhooks.webhooks (webhook_id, user_id, url, types, course_id, state, secret_ciphertext, includes_contact_details,"
    " is_owned_by_member) values ($1, $2, $3, $4, $5, $6, $7, $8, webhooks.is_member($2, $5))"};

// Here and below: $1 is true for an admin, who sees all webhooks, and $2 is the viewer.
constexpr db::statement select_visible_webhooks{"webhooks.select_visible_webhooks", R"(
    select w.webhook_id, w.url, w.types, w.course_id, w.includes_contact_details, w.state, w.disabled_reason, w.failing_since, w.created_at,
      case when w.old_secret_expires_at > now() then w.old_secret_expires_at end as old_secret_expires_at,
      coalesce((select email from accounts.v_notification_settings o where o.user_id = w.user_id), '') as owner
    from webhooks.webhooks w where ($1::boolean or w.user_id = $2) and ($3::uuid is null or w.webhook_id > $3)
    order by w.webhook_id limit $4)"};

constexpr db::statement select_webhook{"webhooks.select_webhook", R"(
    select w.webhook_id, w.url, w.types, w.course_id, w.includes_contact_details, w.state, w.disabled_reason, w.failing_since, w.created_at,
      case when w.old_secret_expires_at > now() then w.old_secret_expires_at end as old_secret_expires_at,
      coalesce((select email from accounts.v_notification_settings o where o.user_id = w.user_id), '') as owner
    from webhooks.webhooks w where ($1::boolean or w.user_id = $2) and w.webhook_id = $3)"};

constexpr db::statement lock_one{"webhooks.lock_one", R"(
    select w.webhook_id, w.url, w.types, w.course_id, w.includes_contact_details, w.state, w.disabled_reason, w.failing_since, w.created_at,
      case when w.old_secret_expires_at > now() then w.old_secret_expires_at end as old_secret_expires_at,
      coalesce((select email from accounts.v_notification_settings o where o.user_id = w.user_id), '') as owner
    from webhooks.webhooks w where ($1::boolean or w.user_id = $2) and w.webhook_id = $3 for update of w)"};

constexpr db::statement update_settings{"webhooks.update_settings",
    "update webhooks.webhooks set url = $2, types = $3, course_id = $4, includes_contact_details = $5,"
    " is_owned_by_member = webhooks.is_member(user_id, $4) where webhook_id = $1"};

constexpr db::statement update_state{"webhooks.update_state",
    "update webhooks.webhooks set state = $2, disabled_reason = null, failing_since = null where webhook_id = "
    "$1"};

constexpr db::statement select_secret{
    "webhooks.select_secret", "select secret_ciphertext from webhooks.webhooks where webhook_id = $1"};

constexpr db::statement update_secret{"webhooks.update_secret",
    "update webhooks.webhooks set old_secret_ciphertext = $4,"
    " old_secret_expires_at = now() + make_interval(hours => $3), secret_ciphertext = $2 where webhook_id = $1"};

constexpr db::statement delete_one{
    "webhooks.delete_one", "delete from webhooks.webhooks where webhook_id = $1"};

constexpr db::statement delete_former_member_webhooks{"webhooks.delete_former_member_webhooks", R"(
    delete from webhooks.webhooks where webhook_id in (select webhook_id from webhooks.former_member_webhooks)
    returning webhook_id, url, course_id)"};

constexpr db::statement delete_user_webhooks{
    "webhooks.delete_user_webhooks", "delete from webhooks.webhooks where user_id = $1"};

// Erases the free text that people wrote about a deleted account. The delivery stays, because it may still
// have to be sent.
constexpr db::statement erase_free_text{"webhooks.erase_free_text", R"(
    update webhooks.deliveries set body = (body::jsonb - 'reason' - 'message_to_student' - 'result')::text
    where type in ('grant_revoked', 'task_completed') and body like '%' || $1::uuid::text || '%')",
    db::plan_each_call};

constexpr db::statement select_course{
    "webhooks.select_course", "select 1 from catalog.v_course_titles where course_id = $1"};

std::optional<base::uuid> owner_user_id(const visitor& viewer)
{
    return viewer.program.empty() ? std::optional(viewer.user_id) : std::nullopt;
}

base::encryption_context encryption_context(std::string_view column, const std::string& row)
{
    return {"webhooks.webhooks", column, row};
}

db::param encrypted_param(const base::keyring& keys, const base::uuid& webhook_id, std::string_view column,
    const base::secret& secret)
{
    const auto row = base::to_string(webhook_id);
    return db::bytea_param(keys.encrypt(encryption_context(column, row), secret));
}

std::vector<std::string> to_vector(const std::set<std::string>& types)
{
    return {types.begin(), types.end()};
}

webhook read_webhook(const pqxx::row& row)
{
    auto out = db::read<webhook>(row);
    out.settings.url = db::get<std::string>(row, "url");
    const auto types = db::get<std::vector<std::string>>(row, "types");
    out.settings.types = {types.begin(), types.end()};
    out.settings.course_id = db::get_optional<std::int64_t>(row, "course_id");
    out.settings.includes_contact_details = db::get<bool>(row, "includes_contact_details");
    return out;
}

webhook require_one_webhook(const pqxx::result& rows)
{
    if (rows.empty())
        throw request_error(
            error_kind::not_found, slug::webhook_not_found, "Webhook not found.", "webhook_id");
    return read_webhook(rows[0]);
}

webhook load_for_update(db::transaction& tx, const visitor& viewer, const base::uuid& webhook_id)
{
    return require_one_webhook(
        tx.exec(lock_one, rights_of(viewer).changes_all, owner_user_id(viewer), webhook_id));
}

struct webhook_counts
{
    int user_webhooks = 0;
    int course_webhooks = 0;
};

webhook_counts count_other_webhooks(db::transaction& tx, const visitor& viewer, const base::uuid& webhook_id,
    const std::optional<std::int64_t>& course_id)
{
    tx.exec(lock_all);
    const auto r = tx.exec(count_others, owner_user_id(viewer), course_id, webhook_id)[0];
    return {db::get<int>(r, "user_webhooks"), db::get<int>(r, "course_webhooks")};
}

request_error webhook_limit_error(const std::string& message_prefix, int limit, std::string field)
{
    request_error out(error_kind::conflict, slug::too_many_webhooks,
        message_prefix + " " + std::to_string(limit) + " webhooks already: delete one first.",
        std::move(field));
    out.set_user_message({std::string(texts::msg("You have reached the webhook limit. Delete one first."))});
    return out;
}

void require_course_editor(
    db::transaction& tx, const visitor& viewer, const std::optional<std::int64_t>& course_id)
{
    if (course_id) {
        require_can_edit(rights_of(viewer), *course_id, "course_id");
        if (tx.exec(select_course, *course_id).empty())
            throw request_error(error_kind::not_found, slug::course_not_found,
                "Course " + std::to_string(*course_id) + " is not connected.", "course_id");
    }
    else if (!rights_of(viewer).can_edit_any())
        throw request_error(
            error_kind::forbidden, slug::forbidden, "Only authors and admins can manage webhooks.");
}

void require_event_permissions(const visitor& viewer, const webhook_settings& settings)
{
    const auto rights = rights_as_owner(viewer);
    const input::error_message message{std::string(
        texts::msg("You do not have permission to receive some of these events for this course."))};
    for (const auto& type : settings.types)
        if (!rights.has_permission(permission_for_event_type(type), settings.course_id))
            throw invalid("types", message);
}

void require_course_quota(const webhook_counts& counts)
{
    if (counts.course_webhooks >= max_webhooks_per_course)
        throw webhook_limit_error("This course has", max_webhooks_per_course, "course_id");
}

nlohmann::json audit_snapshot(const webhook_settings& settings, webhook_state state)
{
    return {{"host", webhook_host(settings.url)}, {"types", settings.types}, {"state", base::name_of(state)},
        {"includes_contact_details", settings.includes_contact_details},
        {"course_id", settings.course_id ? nlohmann::json(*settings.course_id) : nlohmann::json()}};
}

} // namespace

const db::due_condition member_has_left{
    std::chrono::seconds(3), "exists (select from webhooks.former_member_webhooks)"};

owner_rights rights_as_owner(const visitor& viewer)
{
    return {rights_of(viewer, right::owner), viewer.teams};
}

std::string webhook_audit_target(const base::uuid& webhook_id, const std::optional<std::int64_t>& course_id)
{
    return (course_id ? "course/" + std::to_string(*course_id) + "/" : std::string()) + "webhook/" +
           base::to_string(webhook_id);
}

base::secret decrypt_webhook_secret(const base::keyring& keys, const base::uuid& webhook_id,
    std::string_view column, const std::string& ciphertext)
{
    const auto row = base::to_string(webhook_id);
    auto secret = keys.decrypt(encryption_context(column, row), ciphertext);
    if (secret.has_value())
        return std::move(*secret);
    log::error("could not decrypt a webhook secret with SECRET_KEY", {{"webhook", row}});
    return {};
}

webhook create_webhook(db::transaction& tx, const base::keyring& keys, const actor& by, const visitor& viewer,
    const new_webhook& params)
{
    require_course_editor(tx, viewer, params.settings.course_id);
    require_event_permissions(viewer, params.settings);
    const auto counts = count_other_webhooks(tx, viewer, params.webhook_id, params.settings.course_id);
    if (counts.user_webhooks >= max_webhooks_per_user)
        throw webhook_limit_error("You have", max_webhooks_per_user, "url");
    require_course_quota(counts);
    tx.exec(insert_webhook, params.webhook_id, owner_user_id(viewer), params.settings.url,
        to_vector(params.settings.types), params.settings.course_id, params.state,
        encrypted_param(keys, params.webhook_id, "secret_ciphertext", params.secret),
        params.settings.includes_contact_details);
    write_audit(tx, service, by, "webhook.create",
        webhook_audit_target(params.webhook_id, params.settings.course_id), nullptr,
        audit_snapshot(params.settings, params.state));
    return require_webhook(tx, viewer, params.webhook_id);
}

std::vector<webhook> webhooks_of(
    db::transaction& tx, const visitor& viewer, const std::optional<base::uuid>& after, int limit)
{
    std::vector<webhook> out;
    for (const auto& r :
        tx.exec(select_visible_webhooks, rights_of(viewer).changes_all, owner_user_id(viewer), after, limit))
        out.push_back(read_webhook(r));
    return out;
}

webhook require_webhook(db::transaction& tx, const visitor& viewer, const base::uuid& webhook_id)
{
    return require_one_webhook(
        tx.exec(select_webhook, rights_of(viewer).changes_all, owner_user_id(viewer), webhook_id));
}

webhook change_webhook(db::transaction& tx, const actor& by, const visitor& viewer,
    const base::uuid& webhook_id, const webhook_changes& changes)
{
    if (changes.course_id)
        require_course_editor(tx, viewer, *changes.course_id);
    if (changes.course_id && *changes.course_id)
        require_course_quota(count_other_webhooks(tx, viewer, webhook_id, *changes.course_id));
    const auto before = load_for_update(tx, viewer, webhook_id);
    auto after = before.settings;
    after.url = changes.url.value_or(after.url);
    after.types = changes.types.value_or(after.types);
    after.course_id = changes.course_id.value_or(after.course_id);
    after.includes_contact_details =
        changes.includes_contact_details.value_or(after.includes_contact_details);
    if (changes.types || changes.course_id)
        require_event_permissions(viewer, after);
    const auto state = changes.state.value_or(before.state);
    if (after == before.settings && state == before.state)
        return before;
    tx.exec(update_settings, webhook_id, after.url, to_vector(after.types), after.course_id,
        after.includes_contact_details);
    if (state != before.state)
        tx.exec(update_state, webhook_id, state);
    write_audit(tx, service, by, "webhook.change", webhook_audit_target(webhook_id, after.course_id),
        audit_snapshot(before.settings, before.state), audit_snapshot(after, state));
    tx.notify(due_channel);
    return require_webhook(tx, viewer, webhook_id);
}

webhook replace_webhook_secret(db::transaction& tx, const base::keyring& keys, const actor& by,
    const visitor& viewer, const base::uuid& webhook_id, const base::secret& secret)
{
    const auto webhook = load_for_update(tx, viewer, webhook_id);
    // A ciphertext is bound to its column, so the previous secret is encrypted again.
    const auto previous = decrypt_webhook_secret(keys, webhook_id, "secret_ciphertext",
        db::get_bytes(tx.exec(select_secret, webhook_id)[0], "secret_ciphertext"));
    tx.exec(update_secret, webhook_id, encrypted_param(keys, webhook_id, "secret_ciphertext", secret),
        old_secret_ttl.count(), encrypted_param(keys, webhook_id, "old_secret_ciphertext", previous));
    write_audit(tx, service, by, "webhook.secret",
        webhook_audit_target(webhook_id, webhook.settings.course_id), nullptr, {{"secret", "changed"}});
    return require_webhook(tx, viewer, webhook_id);
}

void delete_webhook(db::transaction& tx, const actor& by, const visitor& viewer, const base::uuid& webhook_id)
{
    const auto webhook = load_for_update(tx, viewer, webhook_id);
    tx.exec(delete_one, webhook_id);
    write_audit(tx, service, by, "webhook.delete",
        webhook_audit_target(webhook_id, webhook.settings.course_id),
        audit_snapshot(webhook.settings, webhook.state), nullptr);
}

void delete_webhooks_of_former_members(db::transaction& tx)
{
    actor by;
    by.principal = service;
    for (const auto& row : tx.exec(delete_former_member_webhooks))
        write_audit(tx, service, by, "webhook.delete",
            webhook_audit_target(
                db::get<base::uuid>(row, "webhook_id"), db::get_optional<std::int64_t>(row, "course_id")),
            {{"host", webhook_host(db::get<std::string>(row, "url"))}}, nullptr);
}

void erase_user_data(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_user_webhooks, user_id);
    tx.exec(erase_free_text, user_id);
}

} // namespace coursegate::webhook_sender
