#include "handlers/operations/health_page.hpp"

#include "domain/user.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/boomstream_write_pause.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "handlers/operations/problem_alert.hpp"
#include "handlers/operations/problem_messages.hpp"
#include "handlers/proxy/reverse_proxy.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/failed_grants.hpp"
#include "storage/operations/offline_daemons.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/faults/readiness.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr int max_shown = 200;
constexpr int max_retried = 500; // grants of one press of the button

std::string next_retry_text(
    const page_translator& tr, bool needs_manual_action, const std::optional<base::time_point>& at)
{
    if (needs_manual_action || !at)
        return tr.text(msg("action required"));
    return *at <= tr.now() ? tr.text(msg("retrying now"))
                           : tr.text(msg("next retry {when}"), {{"when", tr.format_time(*at)}});
}

std::string failure_reason_text(const page_translator& tr, const std::string& reason)
{
    return translate(tr, faults::describe_boomstream_error(reason));
}

// "3 missing, 1 too many": what an audit found, or its state if it has not finished.
std::string audit_result_text(const page_translator& tr, const boomstream_audit& audit)
{
    if (audit.state == audit_state::failed)
        return tr.text(msg("Failed: {why}"), {{"why", failure_reason_text(tr, audit.detail.value_or(""))}});
    if (!audit.finished_at)
        return tr.text(audit.started_at ? msg("In progress.") : msg("Queued."));
    std::string out;
    for (const auto& finding : nlohmann::json::parse(audit.findings)) // only the unreadable subscriptions
        out += tr.text(msg("Subscription {code} could not be compared. {why}"),
                   {{"code", finding.value("subscription", "")},
                       {"why", failure_reason_text(tr, finding.value("detail", ""))}}) +
               " ";
    if (audit.missing + audit.extra + audit.wrong_expiry_count == 0)
        return out.empty() ? tr.text(msg("Boomstream is in sync.")) : out;
    out += tr.text(msg("Missing in Boomstream: {missing}; unexpected: {extra}; expiring too early: {early}."),
        {{"missing", std::to_string(audit.missing)}, {"extra", std::to_string(audit.extra)},
            {"early", std::to_string(audit.wrong_expiry_count)}});
    if (!audit.dry_run)
        out += " " + tr.text(msg("Fixed: {n}."), {{"n", std::to_string(audit.repaired)}});
    return out;
}

std::string_view confirmation_message(const std::string& done)
{
    if (done == "retried")
        return msg("Retrying. The result will appear here in a few seconds.");
    if (done == "audit")
        return msg("Comparison started. It can take a few minutes.");
    if (done == "devices")
        return msg("Increasing the device limit. This takes a few seconds.");
    if (done == "buyers")
        return msg("Request received. The result will appear here in a few seconds.");
    if (done == "writes")
        return msg("The change is now in effect.");
    return msg("Messages discarded.");
}

bool parse_needs_action(const std::string& word)
{
    return site::validate_one_of(word, "for", {"person", "itself"}) == "person";
}

struct retried_grant
{
    base::uuid user_id{};
    std::int64_t lesson_id = 0;
    base::uuid request_id{};
};

// Requests again the max_retried grants that have waited longest. There is one request per lesson, although
// the lesson may have failed in several subscriptions.
std::vector<retried_grant> retry_failed_grants(
    db::transaction& tx, const actor& by, const failure_cause& cause)
{
    std::set<std::pair<base::uuid, std::int64_t>> lessons;
    for (const auto& grant : list_failed_grants(tx, cause, max_retried))
        lessons.emplace(grant.user_id, grant.lesson_id);
    std::vector<retried_grant> out;
    for (const auto& [user_id, lesson_id] : lessons)
        out.push_back({user_id, lesson_id, request_grant(tx, by, user_id, cause.course_id, lesson_id)});
    return out;
}

// Where the grants of one cause are listed and retried.
std::string failures_page_path(const failure_cause& cause)
{
    return "/admin/problems/failures?course=" + std::to_string(cause.course_id) +
           "&for=" + (cause.needs_action ? "person" : "itself") +
           "&reason=" + base::percent_encode(cause.reason);
}

nlohmann::json failure_group_json(const page_translator& tr, const failure_group& group)
{
    nlohmann::json item;
    item["path"] = failures_page_path(group.cause);
    item["course_title"] =
        group.course_title.empty() ? std::to_string(group.cause.course_id) : group.course_title;
    item["reason"] = failure_reason_text(tr, group.cause.reason);
    item["grants"] = tr.plural(msg("{n} video"), msg("{n} videos"), group.grants);
    item["people"] = tr.plural(msg("{n} person waiting"), msg("{n} people waiting"), group.people);
    item["since"] = tr.format_time(group.since);
    item["next"] = !group.cause.needs_action && faults::needs_author(group.cause.reason)
                       ? tr.text(msg("retries will fail until you fix this"))
                       : next_retry_text(tr, group.cause.needs_action, group.next_attempt_at);
    return item;
}

// What the Health page shows, as one snapshot saw it.
struct health_view
{
    std::vector<course> courses; // those that the reader sees
    std::vector<staff_problem> problems;
    std::vector<failure_group> failures;
    std::map<std::int64_t, std::vector<boomstream_audit>> audits;
    std::vector<faults::course_readiness> readiness;
    std::vector<std::string> offline_daemons{};
    std::vector<std::string> silent_daemons{}; // their sections are missing
    bool lacks_mail = false;
};

nlohmann::json course_health_json(
    const page_translator& tr, const health_view& view, const course& course, const staff_rights& rights)
{
    nlohmann::json item;
    item["course_id"] = course.id;
    item["course_title"] = course.name();
    const auto readiness = std::ranges::find(view.readiness, course.id, &faults::course_readiness::course_id);
    if (readiness != view.readiness.end())
        item["readiness"] = {{"sentence", translate(tr, readiness->sentences())}, {"ready", readiness->ready},
            {"earned", std::max<std::int64_t>(readiness->earned, 1)}};
    item["audits"] = nlohmann::json::array();
    const auto audits = view.audits.find(course.id);
    if (audits != view.audits.end())
        for (const auto& audit : audits->second) {
            item["audits"].push_back(
                {{"kind", tr.text(audit.dry_run ? msg("compared") : msg("compared and fixed"))},
                    {"when", audit.started_at ? tr.format_time(*audit.started_at) : std::string()},
                    {"outcome", audit_result_text(tr, audit)}});
        }
    item["may_repair"] = rights.repairs_all;
    item["is_operator"] = rights.sees_all;
    return item;
}

// Adds an alert about dead letters. Returns whether the operator has to look at them or at the broker.
async::task<bool> add_dead_letters(gateway& app, const page_translator& tr, std::vector<site::alert>& alerts)
{
    std::vector<std::pair<std::string, std::size_t>> queues;
    bool is_broker_down = false;
    try {
        queues = co_await app.dead_letters.list();
    }
    catch (const base::dependency_down&) {
        is_broker_down = true;
    }
    catch (const async::busy&) {
        is_broker_down = true;
    }
    site::alert alert{"dead-letters", /*is_critical=*/false,
        tr.text(is_broker_down ? msg("The message broker is unavailable. Reload the page in a moment.")
                               : msg("Failed messages"))};
    if (!is_broker_down)
        alert.button = {tr.text(msg("View messages")), "/admin/problems/dead-letters"};
    for (const auto& [queue, count] : queues)
        alert.links.push_back(
            {queue + ": " +
                    tr.plural(msg("{n} message"), msg("{n} messages"), static_cast<std::int64_t>(count)),
                "/admin/problems/dead-letters?queue=" + queue});
    if (!is_broker_down && queues.empty())
        co_return false;
    alerts.push_back(std::move(alert));
    co_return true;
}

// Whether an enabled module adds a section to this page. It then reports the daemons' state in place of
// list_offline_daemons().
bool has_health_module()
{
    return std::ranges::any_of(slices::enabled_slices(), [](const slices::slice& slice) {
        return std::ranges::count(
                   slice.navigation, slices::menu_location::health, &slices::navigation_entry::place) > 0;
    });
}

// Only those who see the whole installation read the daemons' names.
void add_daemon_alert(std::vector<site::alert>& alerts, site::alert alert,
    const std::vector<std::string>& daemons, const staff_rights& rights)
{
    if (daemons.empty())
        return;
    if (rights.sees_all)
        alert.facts = daemons;
    alerts.push_back(std::move(alert));
}

// Returns whether any of the daemons' sections says that something is broken.
bool add_health_sections(const std::vector<health_section>& all, health_view& view, nlohmann::json& data)
{
    bool has_broken = false;
    for (const auto& daemon : all) {
        if (!daemon.html) {
            view.silent_daemons.push_back(daemon.daemon);
            continue;
        }
        const bool is_broken = daemon.html->contains(" data-broken");
        data[is_broken ? "broken_sections" : "daemon_sections"].push_back({{"html", *daemon.html}});
        has_broken = has_broken || is_broken;
    }
    return has_broken;
}

std::vector<site::alert> health_alerts(const page_translator& tr, const health_view& view,
    const visitor& viewer, const site::contact_links& links)
{
    std::vector<site::alert> out;
    add_daemon_alert(out,
        {"offline", /*is_critical=*/true,
            tr.text(msg(
                "A service is not running, or cannot reach the database. Ask the server administrator to check it."))},
        view.offline_daemons, rights_of(viewer));
    add_daemon_alert(out,
        {"silent", /*is_critical=*/false,
            tr.text(msg("A service is not responding, so its checks are missing here."))},
        view.silent_daemons, rights_of(viewer));
    for (const auto& problem : view.problems)
        if (problem.kind->name != "writes_paused" && // health_page() adds a fuller alert
            out.emplace_back(problem_alert(tr, problem, viewer, links)).button.path == health_path)
            out.back().button = {};
    return out;
}

// The page's heading. The first match wins.
nlohmann::json summary_json(
    const page_translator& tr, const std::vector<faults::course_readiness>& courses, bool has_problems)
{
    using faults::course_readiness;
    const auto summary = [&](std::string_view heading, const char* tone, const char* icon) {
        return nlohmann::json{{"heading", tr.text(heading)}, {"tone", tone}, {"icon", icon}};
    };
    if (has_problems)
        return summary(msg("Some systems are having problems"), "warning", "warning");
    if (std::ranges::any_of(courses, &course_readiness::queued))
        return summary(msg("Videos are being unlocked"), "", "clock");
    if (!std::ranges::all_of(courses, &course_readiness::is_ready))
        return summary(msg("Some checks have not finished yet"), "", "clock");
    if (std::ranges::any_of(courses, &course_readiness::needs_preview))
        return summary(msg("Playback is not confirmed"), "", "check");
    return summary(msg("All systems operational"), "open", "check");
}

site::alert missing_mail_alert(const page_translator& tr)
{
    site::alert out{"mail", /*is_critical=*/false, tr.text(msg("No mail server is set up"))};
    out.details = {tr.text(msg(
        "Tickets, order confirmations and messages reach only people who use the Telegram bot. The server administrator can set a mail server with SMTP_URL."))};
    return out;
}

} // namespace

async::task<http::response> health_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto rights = rights_of(viewer);
    health_view found;
    site::contact_links links;
    nlohmann::json data;
    const page_translator tr(app.pages, viewer);
    co_await app.db.snapshot([&](db::transaction& tx) {
        found = {list_visible_courses(tx, rights), list_staff_problems(tx, rights, max_shown),
            failures_by_cause(tx, rights.viewable_courses(), /*skip=*/0, max_shown),
            recent_boomstream_audits(tx, rights.viewable_courses()),
            faults::load_readiness(tx, rights.viewable_courses())};
        links = {tx, viewer, found.problems, &staff_problem::user_id};
        data["writes"] = write_pause_json(tx, tr, rights);
        found.lacks_mail = is_mail_server_missing(tx);
        if (!has_health_module())
            found.offline_daemons = list_offline_daemons(tx);
    });
    data["failures"] = nlohmann::json::array();
    for (const auto& f : found.failures)
        if (!f.cause.needs_action)
            data["failures"].push_back(failure_group_json(tr, f));
    data["some_retried"] = !data["failures"].empty();
    data["courses"] = nlohmann::json::array();
    for (const auto& c : found.courses)
        data["courses"].push_back(course_health_json(tr, found, c, rights));
    if (const auto done = request.query.get("done"))
        data["done"] = tr.text(confirmation_message(*done));

    const auto sections = co_await fetch_health_sections(app, request, viewer);
    const bool has_outage = add_health_sections(sections, found, data);
    auto alerts = health_alerts(tr, found, viewer, links);
    bool needs_attention =
        has_outage || !alerts.empty() || std::ranges::any_of(found.failures, [](const failure_group& group) {
            return !group.cause.needs_action && !faults::is_temporary(group.cause.reason);
        });
    if (rights.repairs_all)
        needs_attention |= co_await add_dead_letters(app, tr, alerts);
    if (found.lacks_mail)
        alerts.push_back(missing_mail_alert(tr));
    const bool is_paused = data["writes"].contains("paused");
    if (is_paused)
        alerts.insert(alerts.begin(),
            {"paused", /*is_critical=*/true,
                tr.text(msg("Boomstream updates are paused, so new videos wait to be unlocked.")),
                {data["writes"]["paused"].value("waits", "")}, {}, {},
                {data["writes"]["paused"].value("sentence", ""),
                    tr.text(msg("Nothing is lost. Pending updates will be applied in order."))}});
    data["alerts"] = site::alerts_json(std::move(alerts));
    data["nothing_needed"] = !needs_attention && !is_paused;
    const auto unconfirmed = std::ranges::find_if(found.readiness, &faults::course_readiness::needs_preview);
    if (unconfirmed != found.readiness.end())
        data["unconfirmed"] = {{"course_id", unconfirmed->course_id},
            {"course_title", unconfirmed->course_title},
            {"may_preview", rights_of(viewer, right::course).can_edit(unconfirmed->course_id)}};
    data["summary"] =
        summary_json(tr, found.readiness, needs_attention || is_paused || !data["failures"].empty());
    co_return render_admin_page(app, viewer, health_path, "health", std::move(data));
}

async::task<http::response> failures_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    failure_cause cause;
    cause.course_id = query.required_id("course");
    cause.needs_action = parse_needs_action(query.required_text("for"));
    cause.reason = query.text("reason").value_or("");
    query.reject_unread_fields();
    require_can_view(viewer, cause.course_id);
    site::contact_links links;
    auto found = co_await app.db.transact([&](db::transaction& tx) {
        auto out = list_failed_grants(tx, cause, max_shown + 1);
        links = {tx, viewer, out, &failed_grant::user_id};
        return out;
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["more"] = found.size() > static_cast<std::size_t>(max_shown);
    found.resize(std::min(found.size(), static_cast<std::size_t>(max_shown)));
    data["reason"] = failure_reason_text(tr, cause.reason);
    data["rows"] = nlohmann::json::array();
    for (const auto& failed : found) {
        data["rows"].push_back(
            {{"lesson", failed.lesson_title.empty() ? std::to_string(failed.lesson_id) : failed.lesson_title},
                {"since", tr.format_time(failed.since)},
                {"next", next_retry_text(tr, cause.needs_action, failed.next_attempt_at)}});
        links.add_with_email(data["rows"].back(), failed.user_id, failed.email);
    }
    data["none"] = found.empty();
    data["may_retry"] = !found.empty() && rights_of(viewer).can_repair(cause.course_id);
    data["course_id"] = cause.course_id;
    data["for"] = cause.needs_action ? "person" : "itself";
    data["raw_reason"] = cause.reason;
    co_return render_admin_page(app, viewer, health_path, "failures", std::move(data));
}

// All requests, their audit rows and events are one transaction: a crash before COMMIT requests nothing, and
// after COMMIT boomstream-grant gets the requests. If the button is pressed twice, the second request for an
// open grant changes nothing.
async::task<http::response> retry_failed_grants_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    failure_cause cause;
    cause.course_id = submitted.id("course");
    cause.needs_action = parse_needs_action(submitted.text("for"));
    cause.reason = submitted.text("cause");
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    require_can_repair(viewer, cause.course_id);
    co_await app.db.transact([&](db::transaction& tx) { return retry_failed_grants(tx, by, cause); });
    co_return http::response::redirect(std::string(health_path) + "?done=retried");
}

// One transaction: a crash before COMMIT requests nothing, and after COMMIT boomstream-grant gets the request.
async::task<http::response> reconcile_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto course_id = submitted.id("course");
    const bool repairs = submitted.text("intent") == "repair";
    auto by = viewer.as_actor(request);
    if (repairs || submitted.text_if_sent("reason")) // a comparison changes nothing, so it needs no reason
        by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    require_can_repair(viewer, course_id);
    constexpr int max_repairs = 1000; // a larger difference should be reviewed before a second request
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, course_id, "course");
        request_boomstream_audit(tx, by, course_id, /*dry_run=*/!repairs, max_repairs);
    });
    co_return http::response::redirect(std::string(health_path) + "?done=audit");
}

async::task<http::response> list_problems_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    const auto requested_language = query.language();
    query.reject_unread_fields();
    auto all = co_await app.db.snapshot(
        [&](db::transaction& tx) { return list_staff_problems(tx, call.staff.rights, skip + limit + 1); });
    all.erase(all.begin(), all.begin() + std::min<std::ptrdiff_t>(skip, std::ssize(all)));
    const texts::localizer tr(
        app.pages.translations(), {response_language(call.request, requested_language, "en")});
    const auto shape = [&](const staff_problem& problem) -> nlohmann::json {
        return {{"kind", problem.kind->name}, {"course_id", json_of(problem.course_id)},
            {"sentence", problem_summary(tr, problem)}, {"detail", translate(tr, problem.explanation())},
            {"advice", tr.text(problem.kind->advice)}, {"people", problem.people},
            {"since", json_of(problem.since)},
            {"user_id",
                problem.user_id ? nlohmann::json(base::to_string(*problem.user_id)) : nlohmann::json()},
            {"email", problem.user_id ? nlohmann::json(problem.email) : nlohmann::json()},
            {"page", problem_page_path(problem)}};
    };
    const auto cursor = [&](const staff_problem&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, list_response("problems", std::move(all), limit, shape, cursor));
}

async::task<http::response> list_failures_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.transact([&](db::transaction& tx) {
        return failures_by_cause(tx, call.staff.rights.viewable_courses(), skip, limit + 1);
    });
    const auto shape = [](const failure_group& group) -> nlohmann::json {
        return {{"course_id", group.cause.course_id}, {"provider_reason", group.cause.reason},
            {"needs_manual_action", group.cause.needs_action}, {"grants", group.grants},
            {"people", group.people}, {"since", base::to_iso8601(group.since)},
            {"next_attempt_at", json_of(group.next_attempt_at)}};
    };
    const auto cursor = [&](const failure_group&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, list_response("failures", found, limit, shape, cursor));
}

// As retry_failed_grants_form.
async::task<http::response> retry_failed_grants_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    failure_cause cause;
    cause.course_id = validate_id(body.integer("course"), "course");
    cause.reason = body.text("provider_reason");
    cause.needs_action = body.flag("needs_manual_action");
    call.by.reason = body.reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_can_repair(call.staff.rights, cause.course_id);
        require_course(tx, cause.course_id, "course");
        nlohmann::json out;
        out["requests"] = nlohmann::json::array();
        for (const auto& o : retry_failed_grants(tx, call.by, cause)) {
            out["requests"].push_back({{"user_id", base::to_string(o.user_id)}, {"lesson_id", o.lesson_id},
                {"request_id", base::to_string(o.request_id)}});
        }
        return json_response(202, out);
    });
}

} // namespace coursegate::web_gateway
