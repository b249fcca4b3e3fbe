#include "storage/event_log.hpp"

#include "domain/webhook.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::webhook_sender {
namespace {

// Reads only finished transactions. Events of other types than $4 come back with a null body, so that the cursor passes
// them.
constexpr db::statement select_events{"webhooks.select_events", R"(
    select xid, seq, case when event->>'type' = any ($4) then event end as event
    from accounts.v_event_log
    where (xid, seq) > ($1::xid8, $2::bigint) and xid < pg_snapshot_xmin(pg_current_snapshot())
    order by xid, seq limit $3)"};

constexpr db::statement select_unsettled{"webhooks.select_unsettled",
    "select exists (select from accounts.v_event_log where xid >= pg_snapshot_xmin(pg_current_snapshot())) as "
    "unsettled"};

std::string ordering_key(const nlohmann::json& data)
{
    if (const auto student = data.find("stepik_user_id"); student != data.end() && !student->is_null())
        return "student/" + student->dump();
    if (const auto user = data.find("user_id"); user != data.end() && user->is_string())
        return "user/" + user->get<std::string>();
    return "course/" + data.value("course_id", nlohmann::json(0)).dump();
}

std::optional<logged_event> parse_event(const std::string& event)
{
    auto envelope = nlohmann::json::parse(event);
    const auto id = base::parse_uuid(envelope.value("id", ""));
    auto data = envelope.value("data", nlohmann::json::object());
    if (!id.has_value() || !data.is_object())
        return std::nullopt;
    logged_event out;
    out.event_id = id.value();
    out.type = envelope.value("type", "");
    if (const auto course = data.find("course_id"); course != data.end() && course->is_number_integer())
        out.course_id = course->get<std::int64_t>();
    out.ordering_key = ordering_key(data);
    data["event_id"] = envelope["id"];
    data["time"] = envelope.value("time", "");
    data["type"] = out.type;
    out.body = data.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    return out;
}

} // namespace

const db::due_condition log_has_new_events{std::chrono::seconds(3), R"(
    (select seq from accounts.v_event_log where (xid, seq) > ((select xid from webhooks.event_log_cursor), (select seq from webhooks.event_log_cursor))
      order by xid, seq limit 1) is not null)"};

log_page read_log(db::transaction& tx, const log_position& from, int limit)
{
    const std::vector<std::string> types(webhook_types.begin(), webhook_types.end());
    const auto rows = tx.exec(select_events, from.xid, from.seq, limit, types);
    log_page out;
    for (const auto& r : rows) {
        out.end = log_position{db::get<std::string>(r, "xid"), db::get<std::int64_t>(r, "seq")};
        const auto event = db::get_optional<std::string>(r, "event");
        if (auto parsed = event ? parse_event(*event) : std::nullopt)
            out.events.push_back(std::move(*parsed));
    }
    out.is_full = std::ssize(rows) == limit;
    if (rows.empty())
        out.more_unsettled = db::get<bool>(tx.exec(select_unsettled)[0], "unsettled");
    return out;
}

} // namespace coursegate::webhook_sender
