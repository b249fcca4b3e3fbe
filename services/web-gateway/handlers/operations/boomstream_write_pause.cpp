#include "handlers/operations/boomstream_write_pause.hpp"

#include "domain/errors.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/operations/boomstream_write_pause.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

void require_operator(const staff_rights& rights)
{
    if (!rights.repairs_all)
        throw request_error(error_kind::forbidden, slug::forbidden,
            "Only operators and admins can pause Boomstream updates.", "");
}

void set_writes_paused(db::transaction& tx, const actor& by, bool paused)
{
    if (paused)
        pause_writes(tx, by);
    else
        resume_writes(tx, by);
}

nlohmann::json pause_status_json(db::transaction& tx, const staff_rights& rights)
{
    const auto pause = find_write_pause(tx);
    const auto waiting = count_waiting_writes(tx, rights.viewable_courses());
    nlohmann::json out;
    out["paused"] = pause.has_value();
    out["since"] = pause ? json_of(std::optional(pause->since)) : nlohmann::json();
    out["by"] = pause ? nlohmann::json(pause->by) : nlohmann::json();
    out["reason"] = pause ? nlohmann::json(pause->reason) : nlohmann::json();
    out["waiting"] = {{"unlock_count", waiting.unlock_count}, {"lock_count", waiting.lock_count},
        {"update_count", waiting.update_count}};
    return out;
}

} // namespace

nlohmann::json write_pause_json(db::transaction& tx, const page_translator& tr, const staff_rights& rights)
{
    nlohmann::json out;
    out["may_switch"] = rights.repairs_all;
    const auto pause = find_write_pause(tx);
    out["is_running"] = !pause;
    if (!pause)
        return out;
    const auto waiting = count_waiting_writes(tx, rights.viewable_courses());
    auto& paused = out["paused"];
    paused["sentence"] = tr.text(msg("Boomstream updates were paused by {who} ({when}): {why}"),
        {{"when", tr.format_time(pause->since)}, {"who", name_or_email("", pause->by)},
            {"why", pause->reason}});
    paused["waits"] = tr.plural(msg("{n} video is queued for unlocking."),
                          msg("{n} videos are queued for unlocking."), waiting.unlock_count) +
                      " " +
                      tr.plural(msg("{n} other update is pending."), msg("{n} other updates are pending."),
                          waiting.lock_count + waiting.update_count);
    return out;
}

// A crash before COMMIT changes nothing; after COMMIT the switch holds for all daemons.
async::task<http::response> write_pause_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto action = submitted.text("intent");
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    require_operator(rights_of(viewer));
    site::validate_one_of(action, "intent", {"pause", "resume"});
    co_await app.db.transact([&](db::transaction& tx) { set_writes_paused(tx, by, action == "pause"); });
    co_return http::response::redirect("/admin/problems?done=writes");
}

async::task<http::response> write_pause_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    query.reject_unread_fields();
    const auto out = co_await app.db.snapshot(
        [&](db::transaction& tx) { return pause_status_json(tx, call.staff.rights); });
    co_return http::response::json(200, out);
}

async::task<http::response> set_write_pause_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto paused = body.flag("paused");
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_operator(call.staff.rights);
        set_writes_paused(tx, call.by, paused);
        return json_response(200, pause_status_json(tx, call.staff.rights));
    });
}

} // namespace coursegate::web_gateway
