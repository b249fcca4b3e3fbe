#include "handlers/people/timeline_labels.hpp"

#include "handlers/operations/audit_labels.hpp"
#include "handlers/student/dashboard.hpp"

#include "coursegate/events/titles.hpp"
#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::string timeline_event_label(const page_translator& tr, const std::string& action)
{
    if (const auto title = events::title_of(action); !title.empty())
        return tr.text(title);
    return audit_action_label(tr, action);
}

} // namespace

bool is_news_to_staff(const timeline_item& item)
{
    return item.action != "account_linked" && item.action != "notification_requested" &&
           item.action != "entitlement_changed";
}

nlohmann::json timeline_item_json(const page_translator& tr, const timeline_item& item)
{
    nlohmann::json out;
    out["event_label"] = timeline_event_label(tr, item.action);
    out["when"] = tr.format_time(item.at);
    out["lesson"] = !item.lesson_title.empty() ? item.lesson_title
                    : item.lesson_id           ? std::to_string(*item.lesson_id)
                    : item.lessons > 1 ? tr.plural(msg("{n} lesson"), msg("{n} lessons"), item.lessons)
                                       : std::string();
    if (item.access_until)
        out["lesson"] = tr.text(msg("ends {date}"), {{"date", tr.format_last_day(*item.access_until)}});
    out["actor_label"] = audit_actor_label(tr, item.actor);
    out["reason_text"] = item.action == "grant_failed"
                             ? translate(tr, faults::describe_boomstream_error(item.reason))
                             : audit_reason_text(tr, item.reason);
    return out;
}

} // namespace coursegate::web_gateway
