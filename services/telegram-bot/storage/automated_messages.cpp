#include "storage/automated_messages.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(automated_message, (), (course_id, is_enabled, subject, text, is_offer, changed_by))

namespace {

constexpr db::statement select_automated_message{"telegram.select_automated_message", R"(
    select course_id, is_enabled, subject, body as text, is_offer, changed_by from telegram.automated_messages
    where course_id = $1 and audience = $2)"};

constexpr db::statement upsert_automated_message{"telegram.upsert_automated_message", R"(
    insert into telegram.automated_messages (course_id, audience, is_enabled, subject, body, is_offer, changed_by)
    values ($1, $2, $3, $4, $5, $6, $7)
    on conflict (course_id, audience) do update
    set is_enabled = $3, subject = $4, body = $5, is_offer = $6, changed_by = $7, checked_at = '-infinity')"};

constexpr db::statement claim_due_automation{"telegram.claim_due_automation", R"(
    update telegram.automated_messages set checked_at = now() where (course_id, audience) = (
      select course_id, audience from telegram.automated_messages
      where is_enabled and checked_at < now() - interval '10 minutes' order by checked_at limit 1 for update skip locked)
    returning course_id, audience, is_enabled, subject, body as text, is_offer, changed_by)"};

constexpr db::statement select_archived_course{"telegram.select_archived_course",
    "select from catalog.v_course_titles where course_id = $1 and archived_at is not null"};

nlohmann::json audit_log_json(const automated_message& automated)
{
    return {{"is_enabled", automated.is_enabled}, {"subject", automated.subject.value_or("")},
        {"text", automated.text.value_or("")}, {"is_offer", automated.is_offer}};
}

} // namespace

automated_message load_automated_message(db::transaction& tx, std::int64_t course_id, audience::kind segment)
{
    auto out = db::read_first<automated_message>(tx.exec(select_automated_message, course_id, segment))
                   .value_or(automated_message{});
    out.course_id = course_id;
    out.trigger = segment;
    return out;
}

void save_automated_message(db::transaction& tx, const site::actor& by, const automated_message& automated)
{
    const auto before = audit_log_json(load_automated_message(tx, automated.course_id, automated.trigger));
    if (before == audit_log_json(automated))
        return;
    tx.exec(upsert_automated_message, automated.course_id, automated.trigger, automated.is_enabled,
        automated.subject, automated.text, automated.is_offer, automated.changed_by);
    const auto target = "course/" + std::to_string(automated.course_id) + "/automatic-letter/" +
                        std::string(base::name_of(automated.trigger));
    site::write_audit(
        tx, "telegram-bot", by, "broadcast.automate", target, before, audit_log_json(automated));
}

std::optional<automated_message> claim_due_automated_message(db::transaction& tx)
{
    const auto rows = tx.exec(claim_due_automation);
    auto out = db::read_first<automated_message>(rows);
    if (out)
        out->trigger = parse_audience(db::get<std::string>(rows[0], "audience")).value().segment;
    return out;
}

bool is_course_archived(db::transaction& tx, std::int64_t course_id)
{
    return !tx.exec(select_archived_course, course_id).empty();
}

} // namespace coursegate::telegram_bot
