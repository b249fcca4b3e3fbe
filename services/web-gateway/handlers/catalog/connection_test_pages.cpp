#include "handlers/catalog/connection_test_pages.hpp"

#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/player_statuses.hpp"

#include "coursegate/probe/probe.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// {"failed": groups, "others": groups}. The page collapses the others.
nlohmann::json group_results_by_verdict(const page_translator& tr, const probe::summary& summary)
{
    using probe::verdict;
    auto out = nlohmann::json::object();
    for (const auto& [group_verdict, heading] : {std::pair{verdict::fails, msg("Failed checks")},
             {verdict::interrupted, msg("Not tested, because the test was interrupted")},
             {verdict::holds, msg("Passed checks")}, {verdict::not_tested, msg("Not tested")}})
    {
        auto lines = nlohmann::json::array();
        for (const auto& assumption : probe::assumptions())
            if (summary.verdict_of(assumption.id) == group_verdict)
                lines.push_back({{"claim", tr.text(assumption.claim)},
                    {"advice", group_verdict == verdict::fails ? tr.text(assumption.advice) : ""}});
        if (!lines.empty())
            out[group_verdict == verdict::fails ? "failed" : "others"].push_back(
                {{"heading", tr.text(heading)}, {"lines", lines},
                    {"is_untested", group_verdict == verdict::not_tested}});
    }
    return out;
}

std::string_view describe_playback(player_status status)
{
    switch (status) {
    case player_status::unconfirmed:
        return msg("Playback is not confirmed yet.");
    case player_status::reporting:
        return msg("Playback is confirmed.");
    case player_status::silent:
        return msg("The player sends no reports, so playback is not monitored.");
    }
    return {};
}

// `error`: why the form was rejected; may be empty.
async::task<http::response> render_probe(
    gateway& app, const visitor& viewer, std::int64_t id, std::string error)
{
    probe_status status;
    course_summary summary;
    player_status player{};
    const auto course = co_await app.db.snapshot([&](db::transaction& tx) {
        summary = load_course_summary(tx, id);
        status = probe_status_of(tx, id);
        player = load_player_status(tx, id);
        return require_course(tx, id, "course");
    });
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, course, summary, "settings", viewer);
    data["form_error"] = error;
    data["sentence"] = probe_status_text(tr, status);
    data["may_start"] = !status.is_running && rights_of(viewer, right::owner).can_edit(id);
    if (status.finished_at && !status.is_running) {
        data["is_bad"] = !status.summary.is_good();
        data["playback"] = tr.text(describe_playback(player));
        data["is_confirmed"] = player != player_status::unconfirmed;
        data["may_preview"] = rights_of(viewer, right::course).can_edit(id);
        data["has_report"] = status.has_report;
        data["checks"] = group_results_by_verdict(tr, status.summary);
    }
    auto out = render_admin_page(
        app, viewer, "/admin/courses", "connection_test", std::move(data), error.empty() ? 200 : 422);
    if (status.is_running)
        out.headers.set("Refresh", "2"); // shows the result without a script
    co_return out;
}

} // namespace

std::string probe_status_text(const page_translator& tr, const probe_status& status)
{
    if (status.is_running)
        return tr.text(msg("The connection test is running. It takes about a minute."));
    if (!status.finished_at)
        return tr.text(msg("The connection to Stepik and Boomstream has not been tested yet"));
    const auto& summary = status.summary;
    if (status.awaits_videos && summary.is_good() && !summary.is_passed())
        return tr.text(msg("The keys work. We will test playback once two videos of the course are ready."));
    auto text = msg("Connection test on {day}: passed");
    if (!summary.blockers().empty())
        text = msg("Connection test on {day}: failed");
    else if (!summary.is_passed())
        text = msg("Connection test on {day}: incomplete");
    else if (summary.count(probe::verdict::fails) > 0)
        text = msg("Connection test on {day}: passed with warnings");
    return tr.text(text, {{"day", tr.format_day(*status.finished_at)}});
}

async::task<http::response> probe_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    if (request.query.get("format") == "json") {
        auto body = [&](db::transaction& tx) {
            const auto stored = probe_report_of(tx, id);
            const auto player = load_player_status(tx, id);
            return stored ? probe::with_player_status(
                                *stored, base::name_of(player), player == player_status::reporting)
                          : stored;
        };
        if (auto report = co_await app.db.snapshot(body)) {
            auto out = http::response::text(200, std::move(*report), "application/json");
            out.headers.set("Content-Disposition", "attachment; filename=\"coursegate-probe.json\"");
            co_return out;
        }
    }
    co_return co_await render_probe(app, viewer, id, "");
}

// One transaction: a crash before COMMIT changes nothing. Sending the form twice starts one run.
async::task<http::response> probe_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    auto f = submitted_form(request);
    const auto learner = f.text_or("learner", "");
    f.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto wrong = co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
        require_course(tx, id, "course");
        request_probe(tx, by, id, learner.empty() ? "" : validate_email(learner, "learner"));
    }));
    if (!wrong.empty())
        co_return co_await render_probe(app, viewer, id, std::move(wrong));
    co_return http::response::redirect(path_of_course(id) + "/probe");
}

} // namespace coursegate::web_gateway
