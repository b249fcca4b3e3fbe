#include "handlers/catalog/course_settings_page.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/access_loss_confirmation.hpp"
#include "handlers/catalog/connection_test_pages.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/catalog/transfer_offer.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/lifecycle/archiving.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct course_sync_state
{
    web_gateway::course course;
    std::optional<course_health> sync_health;
    std::optional<provider_health> provider;
};

nlohmann::json sync_status_json(const page_translator& tr, const pages& site, const course_sync_state& state)
{
    nlohmann::json out;
    if (state.sync_health) {
        if (state.sync_health->structure_synced_at)
            out["structure_at"] = tr.time_ago(*state.sync_health->structure_synced_at);
        if (state.sync_health->last_good_sweep_at)
            out["read_at"] = tr.time_ago(*state.sync_health->last_good_sweep_at);
    }
    if (state.provider) {
        out["waiting"] =
            tr.number(state.provider->pending_new_grants + state.provider->pending_backfill_grants);
        if (const auto count = state.provider->pending_expiry_updates; count > 0) {
            // Assume that the waiting backfill goes first, so that the estimate is an upper bound.
            const auto calls = static_cast<double>(count + state.provider->pending_backfill_grants);
            const std::chrono::duration<double> left(calls / std::max(1.0, state.provider->rate_per_second));
            out["ends_in"] =
                format_duration(std::chrono::ceil<std::chrono::seconds>(left), site, tr.page_reader);
            out["ends"] =
                tr.text(msg("until the new expiry date is fully synced to Boomstream; {left} remaining"),
                    {{"left", tr.number(count)}});
        }
        if (state.provider->circuit != base::circuit_state::closed)
            out["circuit"] = tr.text(
                msg("Requests are paused after repeated failures. A test request is sent periodically."));
    }
    return out;
}

nlohmann::json keys_card_json(const page_translator& tr, const course& course, const probe_status& last_probe)
{
    const auto added = [&](const std::optional<base::time_point>& at) {
        return at ? tr.text(msg("Added on {day}."), {{"day", tr.format_day(*at)}}) : std::string();
    };
    return {{"stepik_added", added(course.stepik_keys_updated_at)},
        {"boomstream_added", added(course.boomstream_key_updated_at)},
        {"has_boomstream_key", course.has_boomstream_key},
        {"probe", last_probe.finished_at || last_probe.is_running ? probe_status_text(tr, last_probe)
                                                                  : tr.text(msg("Test the connection"))},
        {"is_probe_bad", !last_probe.summary.is_good()}};
}

// The day in the form that the page shows and sends back.
std::string last_access_day(const course& course, const visitor& viewer)
{
    return course.access_until
               ? site::format_iso_date(texts::within_last_day(*course.access_until), site::reader_of(viewer))
               : std::string();
}

std::string describe_earlier_end(const page_translator& tr, const put_course_result& preview)
{
    constexpr std::size_t max_named = 10;
    const auto end = *preview.course.access_until;
    std::vector<std::string> sentences;
    if (preview.students_losing_access > 0) {
        sentences.push_back(tr.plural(
            msg("{n} person has unlocked videos in this course. Their access will expire earlier, on {day}."),
            msg("{n} people have unlocked videos in this course. Their access will expire earlier, on "
                "{day}."),
            preview.students_losing_access, {{"day", tr.format_day(end)}}));
        if (end <= tr.now())
            sentences.push_back(tr.text(msg("That date has passed, so the videos are locked at once.")));
    }
    std::vector<std::string> names;
    for (const auto& student : preview.students_outlasting)
        if (names.size() < max_named)
            names.push_back(name_or_email(student.name, student.email) + " (" +
                            tr.format_last_day(student.access_until) + ")");
    if (names.size() < preview.students_outlasting.size())
        names.emplace_back("…");
    if (!names.empty())
        sentences.push_back(tr.plural(
            msg("{n} student has their own end date and keeps access longer: {students}."),
            msg("{n} students have their own end dates and keep access longer: {students}."),
            std::ssize(preview.students_outlasting), {{"students", fmt::to_string(fmt::join(names, ", "))}}));
    return fmt::to_string(fmt::join(sentences, " "));
}

// One transaction: a crash before COMMIT changes nothing. Sending the form a second time changes nothing.
async::task<http::response> change_settings(gateway& app, http::request& request, const visitor& viewer)
{
    course_settings desired;
    desired.id = path_id(request, "course_id");
    require_can_edit(viewer, desired.id);
    auto submitted = submitted_form(request);
    desired.title = validate_line(submitted.text("title"), "title", 200);
    if (const auto seconds = submitted.text_if_sent("sweep_interval_seconds")) {
        // Only an administrator's form has it.
        desired.sweep_interval_seconds.emplace();
        if (!seconds->empty())
            *desired.sweep_interval_seconds =
                static_cast<int>(validate_number(*seconds, "sweep_interval_seconds", 10, 86400));
    }
    const auto until = submitted.text("access_until"); // a day, as browsers send it; access lasts to its end
    std::optional<base::time_point> end_of_day;
    if (!until.empty())
        end_of_day = validate_time(until + "T23:59:59Z", "access_until"); // rejects an invalid date
    if (const auto day = site::parse_day_range(until, site::reader_of(viewer)))
        end_of_day = texts::within_last_day(day->to); // in the author's calendar
    desired.state = submitted.text_or("paused", "") == "on" ? course_state::paused : course_state::connected;
    desired.unlock_on_review = submitted.text_or("unlock_on_review", "") == "on";
    const bool is_confirmed = has_confirmed_loss(submitted);
    desired.students_losing_access = read_confirmed_loss(submitted);
    submitted.reject_unread_fields();
    const auto source = credentials_source(desired, app.environment_course);
    const auto by = viewer.as_actor(request);
    course stored_course;
    put_course_result preview;
    bool needs_confirmation = false;
    co_await app.db.transact([&](db::transaction& tx) {
        stored_course = require_course(tx, desired.id, "course");
        if (stored_course.archived_at)
            desired.state = stored_course.state;
        // An unchanged day keeps the stored time: access may have ended at noon.
        desired.access_until =
            until == last_access_day(stored_course, viewer) ? stored_course.access_until : end_of_day;
        preview = put_course(tx, app.keys, by, desired, source, /*dry_run=*/true);
        needs_confirmation = preview.students_losing_access > desired.students_losing_access ||
                             (!is_confirmed && !preview.students_outlasting.empty());
        if (!needs_confirmation)
            put_course(tx, app.keys, by, desired, source);
    });
    if (!needs_confirmation)
        co_return http::response::redirect(course_settings_path(desired.id) + "?done=settings");

    const page_translator tr(app.pages, viewer);
    const auto sentence = describe_earlier_end(tr, preview);
    const access_loss_question question{preview.students_losing_access, tr.text(msg("Earlier expiry date")),
        sentence, tr.text(msg("Yes, end access earlier")), course_settings_path(desired.id)};
    co_return confirm_access_loss(app, request, viewer, stored_course, submitted, question);
}

} // namespace

std::string course_settings_path(std::int64_t course_id)
{
    return path_of_course(course_id) + "/settings";
}

async::task<nlohmann::json> course_settings_json(gateway& app, const visitor& viewer, std::int64_t course_id)
{
    const page_translator tr(app.pages, viewer);
    course_sync_state state;
    const auto cards = co_await app.db.snapshot([&](db::transaction& tx) {
        state = {require_course(tx, course_id, "course"), health_of_course(tx, course_id),
            provider_health_of(tx, course_id)};
        nlohmann::json out{{"course_summary", course_summary_json(tr, load_course_summary(tx, course_id))}};
        if (rights_of(viewer, right::course).can_view(course_id))
            out["subscription"] = subscription_card_json(tx, tr, state.course);
        if (rights_of(viewer, right::owner).can_view(course_id))
            out["keys"] = keys_card_json(tr, state.course, probe_status_of(tx, course_id));
        if (rights_of(viewer, right::owner).can_edit(course_id)) {
            out["transfer"] = transfer_card_json(tx, app, viewer, course_id);
            if (const auto count = count_ending_subscriptions(tx, course_id); count > 0)
                out["ending"] = {
                    {"count", count}, {"label", tr.plural(msg("Stop renewing {n} paid subscription"),
                                                    msg("Stop renewing {n} paid subscriptions"), count)}};
        }
        return out;
    });
    auto data = course_header_json(app, state.course, "settings", viewer);
    data.update(cards);
    if (!state.course.archived_at) {
        data["sync"] = sync_status_json(tr, app.pages, state);
        data["sync"]["problems"] = connection_problems(tr, state.sync_health, state.provider);
    }
    data["is_operator"] = rights_of(viewer).sees_all;
    data["own_title"] = state.course.title;
    data["unlock_on_review"] = state.course.unlock_on_review;
    data["contact"] = state.course.contact;
    data["sweep_interval_seconds"] = state.course.sweep_interval_seconds
                                         ? std::to_string(*state.course.sweep_interval_seconds)
                                         : std::string();
    data["access_until"] = last_access_day(state.course, viewer);
    co_return data;
}

async::task<http::response> render_course_settings(
    gateway& app, const visitor& viewer, std::int64_t course_id, std::string error_text)
{
    auto data = co_await course_settings_json(app, viewer, course_id);
    data["form_error"] = std::move(error_text);
    co_return render_admin_page(app, viewer, "/admin/courses", "course_settings", std::move(data), 422);
}

async::task<http::response> course_settings_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    auto data = co_await course_settings_json(app, viewer, id);
    if (const auto done = request.query.get("done"))
        data["done"] = app.pages.text(viewer.language,
            *done == "restored"
                ? msg("Course restored. Lessons that were passed in the meantime will unlock shortly.")
                : msg("Saved."));
    co_return render_admin_page(app, viewer, "/admin/courses", "course_settings", std::move(data));
}

async::task<http::response> course_settings_form(gateway& app, http::request& request, const visitor& viewer)
{
    std::string error_text;
    try {
        co_return co_await change_settings(app, request, viewer);
    }
    catch (const request_error& error) {
        if (error.kind() != error_kind::invalid)
            throw;
        error_text = record_form_error(app.pages, viewer, error).sentence;
    }
    co_return co_await render_course_settings(
        app, viewer, path_id(request, "course_id"), std::move(error_text));
}

} // namespace coursegate::web_gateway
