#include "handlers/operations/health_page.hpp"

#include "domain/user.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/boomstream_write_pause.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "handlers/operations/problem_messages.hpp"
#include "handlers/operations/problem_students.hpp"
#include "handlers/operations/unlock_latency.hpp"
#include "handlers/proxy/reverse_proxy.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/failed_grants.hpp"
#include "storage/operations/offline_daemons.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/faults/readiness.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/local_dates.hpp"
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
        return tr.text(say("action required"));
    return *at <= tr.now() ? tr.text(say("retrying now"))
                           : tr.text(say("next retry {when}"), {{"when", tr.format_time(*at)}});
}

// "3 missing, 1 too many": what an audit found, or how it stands.
std::string audit_result_text(const page_translator& tr, const audit_state& a)
{
    if (a.state == "failed")
        return tr.text(say("Failed: {why}"), {{"why", translate(tr, texts::phrase(a.detail.value_or("?")))}});
    if (!a.finished_at)
        return tr.text(a.started_at ? say("In progress.") : say("Queued."));
    if (a.missing + a.extra + a.wrong_expiry_count == 0)
        return tr.text(say("Boomstream is in sync."));
    auto out =
        tr.text(say("Missing in Boomstream: {missing}; unexpected: {extra}; expiring too early: {early}."),
            {{"missing", std::to_string(a.missing)}, {"extra", std::to_string(a.extra)},
                {"early", std::to_string(a.wrong_expiry_count)}});
    if (!a.dry_run)
        out += " " + tr.text(say("Fixed: {n}."), {{"n", std::to_string(a.repaired)}});
    return out;
}

std::string_view confirmation_message(const std::string& done)
{
    if (done == "retried")
        return say("Retrying. The result will appear here in a few seconds.");
    if (done == "audit")
        return say("Comparison started. The result will appear here.");
    if (done == "devices")
        return say("Increasing the device limit. This takes a few seconds.");
    if (done == "buyers")
        return say("Request received. The result will appear here in a few seconds.");
    if (done == "writes")
        return say("The change is now in effect.");
    return say("Messages discarded.");
}

std::string failure_reason_text(const page_translator& tr, const std::string& reason)
{
    return reason.empty() ? tr.text(say("unknown reason")) : translate(tr, texts::phrase(reason));
}

bool parse_needs_action(const std::string& word)
{
    if (word != "person" && word != "itself")
        throw invalid("for", "The value must be one of person, itself.");
    return word == "person";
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
    for (const auto& one : list_failed_grants(tx, cause, max_retried))
        lessons.emplace(one.user_id, one.lesson_id);
    std::vector<retried_grant> out;
    for (const auto& [user_id, lesson_id] : lessons)
        out.push_back({user_id, lesson_id, request_grant(tx, by, user_id, cause.course_id, lesson_id)});
    return out;
}

// Where the grants of one cause are listed and asked for again.
std::string failures_page_path(const failure_cause& c)
{
    return "/admin/problems/failures?course=" + std::to_string(c.course_id) +
           "&for=" + (c.needs_action ? "person" : "itself") + "&reason=" + base::percent_encode(c.reason);
}

nlohmann::json failure_group_json(const page_translator& tr, const failure_group& f)
{
    nlohmann::json one;
    one["path"] = failures_page_path(f.cause);
    one["course_title"] = f.course_title.empty() ? std::to_string(f.cause.course_id) : f.course_title;
    one["reason"] = failure_reason_text(tr, f.cause.reason);
    one["grants"] = tr.plural(say("{n} video"), say("{n} videos"), f.grants);
    one["people"] = tr.plural(say("{n} person waiting"), say("{n} people waiting"), f.people);
    one["since"] = tr.format_time(f.since);
    one["next"] = next_retry_text(tr, f.cause.needs_action, f.next_attempt_at);
    return one;
}

// A team member sees every problem of the course, but fixing some requires other permissions.
bool may_open_problem_page(const visitor& who, const staff_problem& f)
{
    const auto page = f.help_page_path();
    const auto needed = page.starts_with("/admin/problems/external-buyers") ? right::owner
                        : page.starts_with("/admin/problems/students")      ? right::students
                        : page.starts_with("/admin/courses/") && std::ranges::count(page, '/') > 3
                            ? right::course
                            : right::member;
    return !f.course_id || rights_of(who, needed).can_view(*f.course_id);
}

nlohmann::json problem_json(
    const page_translator& tr, const staff_problem& f, const visitor& who, const site::contact_links& links)
{
    const auto may = rights_of(who);
    nlohmann::json one;
    one["sentence"] = problem_summary(tr, f);
    one["course_title"] = f.course_id ? f.course_title : "Coursegate";
    one["advice"] = tr.text(f.kind->advice);
    one["detail"] = translate(tr, f.explanation());
    one["people"] = f.user_id ? std::string() : translate(tr, f.impact());
    one["since"] =
        f.since ? tr.text(say("Since {when}."), {{"when", tr.format_time(*f.since)}}) : std::string();
    one["path"] = problem_page_path(f);
    if (f.user_id)
        links.add_to(one, f.user_id, name_or_email("", f.email));
    else if (may_open_problem_page(who, f))
        one["action_label"] = tr.text(f.kind->link);
    if (const auto list = problem_students_path(f);
        !list.empty() && list != f.help_page_path() && rights_of(who, right::students).can_view(*f.course_id))
        one["students_path"] = list;
    one["message_path"] = problem_message_path(f, who);
    if (f.kind->name == "devices" && may.can_repair(*f.course_id))
        one["gives_devices"] = {{"user_id", base::to_string(*f.user_id)}, {"course_id", *f.course_id}};
    return one;
}

// What the Health page shows, as one snapshot saw it.
struct health_view
{
    std::vector<course> courses; // those that the reader sees
    std::vector<staff_problem> problems;
    std::vector<failure_group> failures;
    std::map<std::int64_t, std::vector<audit_state>> audits;
    std::vector<faults::course_readiness> readiness;
};

nlohmann::json course_health_json(
    const page_translator& tr, const health_view& v, const course& c, const staff_rights& may)
{
    nlohmann::json one;
    one["course_id"] = c.id;
    one["course_title"] = c.name();
    one["problems"] = nlohmann::json::array();
    for (const auto& f : v.problems) {
        if (f.course_id != c.id ||
            !faults::is_visible_to(*f.kind, "operator")) // only those stop a whole course
            continue;
        const auto why = translate(tr, f.explanation());
        const std::string side = f.kind->name == "boomstream" ? "Boomstream: " : "Stepik: ";
        one["problems"].push_back(why.empty() ? translate(tr, f.sentence()) : side + why);
    }
    one["audits"] = nlohmann::json::array();
    const auto audits = v.audits.find(c.id);
    if (audits != v.audits.end())
        for (const auto& a : audits->second) {
            one["audits"].push_back(
                {{"kind", tr.text(a.dry_run ? say("compared") : say("compared and fixed"))},
                    {"when", a.started_at ? tr.format_time(*a.started_at) : std::string()},
                    {"outcome", audit_result_text(tr, a)}});
        }
    one["may_repair"] = may.can_repair(c.id);
    return one;
}

// Adds the dead letters to `data`. Returns whether the reader has to look at them or at the broker.
async::task<bool> add_dead_letters(
    gateway& g, const page_translator& tr, const staff_rights& may, nlohmann::json& data)
{
    std::vector<std::pair<std::string, std::size_t>> queues;
    bool is_away = false;
    try {
        queues = co_await g.dead_letters.list();
    }
    catch (const base::dependency_down&) {
        is_away = true;
    }
    catch (const async::busy&) {
        is_away = true;
    }
    data["is_broker_down"] = is_away;
    data["some_dead_letters"] = !queues.empty();
    data["shows_dead_letters"] = is_away || !queues.empty();
    if (!may.repairs)
        co_return false; // the queues hold messages of all courses
    for (const auto& [queue, count] : queues)
        data["dead_letter_count"].push_back({{"queue", queue},
            {"count", tr.plural(say("{n} message"), say("{n} messages"), static_cast<std::int64_t>(count))}});
    co_return is_away || !queues.empty();
}

// A module with a section here watches the daemons more closely than the core can.
bool has_health_module()
{
    return std::ranges::any_of(slices::enabled_slices(), [](const slices::slice& s) {
        return std::ranges::count(
                   s.navigation, slices::menu_location::health, &slices::navigation_entry::place) > 0;
    });
}

// Adds the daemons' sections to `data`. Returns whether any of them is missing or says that something is broken.
bool add_health_sections(const std::vector<health_section>& all, nlohmann::json& data)
{
    bool is_broken = false;
    for (const auto& s : all) {
        if (s.html)
            data["daemon_sections"].push_back({{"html", *s.html}});
        else
            data["silent_daemons"].push_back({{"daemon", s.daemon}});
        is_broken = is_broken || !s.html || s.html->find(" data-broken") != std::string::npos;
    }
    return is_broken;
}

} // namespace

async::task<http::response> health_page(gateway& g, http::request& request, const visitor& who)
{
    const auto may = rights_of(who);
    health_view found;
    site::contact_links links;
    nlohmann::json data;
    const page_translator tr(g.pages, who);
    const auto hours = hours_of_today(tr.now(), tr.seen_by);
    live_filter own;
    own.visible_courses = may.viewable_courses();
    auto body = [&](db::transaction& tx) {
        found = {list_visible_courses(tx, may), list_staff_problems(tx, may, max_shown),
            failures_by_cause(tx, may.viewable_courses(), 0, max_shown),
            recent_boomstream_audits(tx, may.viewable_courses()),
            faults::load_readiness(tx, may.viewable_courses())};
        links = {tx, who, found.problems, &staff_problem::user_id};
        data["writes"] = write_pause_json(tx, tr, may);
        data["lacks_mail"] = is_mail_server_missing(tx);
        data["absent_daemons"] = nlohmann::json::array();
        if (!has_health_module())
            for (const auto& name : list_offline_daemons(tx))
                data["absent_daemons"].push_back({{"daemon", name}});
        return load_unlock_latency(tx, own, hours);
    };
    const auto times = co_await g.db.snapshot(body);
    data["speed"] = todays_unlock_latency_json(g.pages, tr, times);
    data["needs"] = nlohmann::json::array();
    for (const auto& f : found.problems)
        data["needs"].push_back(problem_json(tr, f, who, links));
    data["some_needed"] = !found.problems.empty();
    data["failures"] = nlohmann::json::array();
    for (const auto& f : found.failures)
        if (!f.cause.needs_action)
            data["failures"].push_back(failure_group_json(tr, f));
    data["some_retried"] = !data["failures"].empty();
    data["courses"] = nlohmann::json::array();
    for (const auto& c : found.courses)
        data["courses"].push_back(course_health_json(tr, found, c, may));
    if (const auto done = request.query.get("done"))
        data["done"] = tr.text(confirmation_message(*done));

    bool has_parked = false;
    if (may.repairs || !rights_of(who, right::owner).own.empty())
        has_parked = co_await add_dead_letters(g, tr, may, data);
    const auto sections = co_await fetch_health_sections(g, request, who);
    const bool needs_attention = add_health_sections(sections, data) || has_parked ||
                                 !found.problems.empty() || !data["absent_daemons"].empty();
    const bool is_paused = data["writes"].contains("paused");
    data["of_an_author"] = may.viewable_courses().has_value();
    data["has_absent_daemons"] = !data["absent_daemons"].empty();
    data["has_silent_daemons"] = data.contains("silent_daemons");
    data["nothing_needed"] = !needs_attention && !is_paused;
    for (const auto& course : found.readiness)
        data["readiness"].push_back(
            {{"course_title", course.course_title}, {"sentence", translate(tr, course.sentences())}});
    data["is_checked"] = std::ranges::all_of(found.readiness, &faults::course_readiness::is_checked);
    data["all_works"] = !needs_attention && !is_paused && data["failures"].empty();
    co_return render_admin_page(g, who, health_path, "health", std::move(data));
}

async::task<http::response> failures_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    failure_cause cause;
    cause.course_id = query.required_id("course");
    cause.needs_action = parse_needs_action(query.required_text("for"));
    cause.reason = query.text("reason").value_or("");
    query.reject_unread_fields();
    require_can_view(who, cause.course_id);
    site::contact_links links;
    auto body = [&](db::transaction& tx) {
        auto out = list_failed_grants(tx, cause, max_shown + 1);
        links = {tx, who, out, &failed_grant::user_id};
        return out;
    };
    auto found = co_await g.db.transact(body);
    const page_translator tr(g.pages, who);
    nlohmann::json data;
    data["more"] = found.size() > static_cast<std::size_t>(max_shown);
    found.resize(std::min(found.size(), static_cast<std::size_t>(max_shown)));
    data["reason"] = failure_reason_text(tr, cause.reason);
    data["rows"] = nlohmann::json::array();
    for (const auto& f : found) {
        data["rows"].push_back(
            {{"lesson", f.lesson_title.empty() ? std::to_string(f.lesson_id) : f.lesson_title},
                {"attempts", f.attempts}, {"since", tr.format_time(f.since)},
                {"next", next_retry_text(tr, cause.needs_action, f.next_attempt_at)}});
        const auto name =
            links.path(f.user_id).empty() ? std::string() : f.name; // a gift that is not accepted
        links.add_to(data["rows"].back(), f.user_id, name_or_email(name, f.email));
        data["rows"].back()["email"] = name.empty() ? std::string() : display_email(f.email);
    }
    data["none"] = found.empty();
    data["may_retry"] = !found.empty() && rights_of(who).can_repair(cause.course_id);
    data["course_id"] = cause.course_id;
    data["for"] = cause.needs_action ? "person" : "itself";
    data["raw_reason"] = cause.reason;
    co_return render_admin_page(g, who, health_path, "failures", std::move(data));
}

// All requests, their audit rows and events are one transaction: a crash before COMMIT requests nothing, and
// after COMMIT boomstream-grant gets the requests. If the button is pressed twice, the second request for an
// open grant changes nothing.
async::task<http::response> retry_failed_grants_form(gateway& g, http::request& request, const visitor& who)
{
    auto f = submitted_form(request);
    failure_cause cause;
    cause.course_id = f.id("course");
    cause.needs_action = parse_needs_action(f.text("for"));
    cause.reason = f.text("cause");
    const auto by = actor_with_reason(who, request, f);
    f.reject_unread_fields();
    require_can_repair(who, cause.course_id);
    auto body = [&](db::transaction& tx) { return retry_failed_grants(tx, by, cause); };
    co_await g.db.transact(body);
    co_return http::response::redirect(std::string(health_path) + "?done=retried");
}

// As above.
async::task<http::response> reconcile_form(gateway& g, http::request& request, const visitor& who)
{
    auto f = submitted_form(request);
    const auto course_id = f.id("course");
    const bool repairs = f.text("what") == "repair";
    auto by = who.as_actor(request);
    if (repairs || f.text_if_sent("reason")) // a comparison changes nothing, so it needs no reason
        by = actor_with_reason(who, request, f);
    f.reject_unread_fields();
    require_can_repair(who, course_id);
    constexpr int budget = 1000; // repairs; a larger difference should be reviewed before a second request
    auto body = [&](db::transaction& tx) {
        require_course(tx, course_id, "course");
        request_boomstream_audit(tx, by, course_id, !repairs, budget);
    };
    co_await g.db.transact(body);
    co_return http::response::redirect(std::string(health_path) + "?done=audit");
}

async::task<http::response> list_problems_route(gateway& g, api_call& c)
{
    query_reader query(c.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    const auto requested_language = query.language();
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) {
        return list_staff_problems(tx, c.staff.rights, skip + limit + 1);
    };
    auto all = co_await g.db.snapshot(body);
    all.erase(all.begin(), all.begin() + std::min<std::ptrdiff_t>(skip, std::ssize(all)));
    const texts::localizer tr(
        g.pages.translations(), {response_language(c.request, requested_language, "en")});
    const auto shape = [&](const staff_problem& f) -> nlohmann::json {
        return {{"kind", f.kind->name}, {"course_id", json_of(f.course_id)},
            {"sentence", problem_summary(tr, f)}, {"detail", translate(tr, f.explanation())},
            {"advice", tr.text(f.kind->advice)}, {"people", f.people}, {"since", json_of(f.since)},
            {"user_id", f.user_id ? nlohmann::json(base::to_string(*f.user_id)) : nlohmann::json()},
            {"email", f.user_id ? nlohmann::json(f.email) : nlohmann::json()},
            {"page", problem_page_path(f)}};
    };
    const auto cursor = [&](const staff_problem&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, list_response("problems", std::move(all), limit, shape, cursor));
}

async::task<http::response> list_failures_route(gateway& g, api_call& c)
{
    query_reader query(c.request);
    const auto skip = query.offset();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) {
        return failures_by_cause(tx, c.staff.rights.viewable_courses(), skip, limit + 1);
    };
    const auto found = co_await g.db.transact(body);
    const auto shape = [](const failure_group& f) -> nlohmann::json {
        return {{"course_id", f.cause.course_id}, {"provider_reason", f.cause.reason},
            {"needs_manual_action", f.cause.needs_action}, {"grants", f.grants}, {"people", f.people},
            {"since", base::to_iso8601(f.since)}, {"next_attempt_at", json_of(f.next_attempt_at)}};
    };
    const auto cursor = [&](const failure_group&) { return std::to_string(skip + limit); };
    co_return http::response::json(200, list_response("failures", found, limit, shape, cursor));
}

// As retry_failed_grants_form.
async::task<http::response> retry_failed_grants_route(gateway& g, api_call& c)
{
    body_reader body(c.request);
    failure_cause cause;
    cause.course_id = validate_id(body.integer("course"), "course");
    cause.reason = body.text("provider_reason");
    cause.needs_action = body.flag("needs_manual_action");
    c.by.why = body.reason();
    body.reject_unread_fields();
    auto work = [&](db::transaction& tx) {
        require_can_repair(c.staff.rights, cause.course_id);
        require_course(tx, cause.course_id, "course");
        nlohmann::json out;
        out["requests"] = nlohmann::json::array();
        for (const auto& o : retry_failed_grants(tx, c.by, cause)) {
            out["requests"].push_back({{"user_id", base::to_string(o.user_id)}, {"lesson_id", o.lesson_id},
                {"request_id", base::to_string(o.request_id)}});
        }
        return json_response(202, out);
    };
    co_return co_await write_idempotently(g, c, work);
}

} // namespace coursegate::web_gateway
