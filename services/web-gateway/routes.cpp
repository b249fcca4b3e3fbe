// Start here. Every HTTP route has one line: method, path, handler. proto-schemas/http/openapi.yaml describes requests
// and responses, and a test compares the two lists. Paths other than /healthz and those below /v1 are pages for people
// and are not described there. The handlers are in handlers/, one file per subject.
#include "routes.hpp"

#include "domain/sign_in/sign_in_host.hpp"
#include "handlers/catalog/author_contact_form.hpp"
#include "handlers/catalog/calendar_pages.hpp"
#include "handlers/catalog/connect_course.hpp"
#include "handlers/catalog/connection_test_pages.hpp"
#include "handlers/catalog/course_archive.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/course_settings_page.hpp"
#include "handlers/catalog/courses_api.hpp"
#include "handlers/catalog/free_lesson_pages.hpp"
#include "handlers/catalog/lesson_description_pages.hpp"
#include "handlers/catalog/lessons_tab.hpp"
#include "handlers/catalog/media_api.hpp"
#include "handlers/catalog/media_import_pages.hpp"
#include "handlers/catalog/rule_pages.hpp"
#include "handlers/catalog/rules_api.hpp"
#include "handlers/catalog/setup_checklist.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/catalog/transfer_acceptance.hpp"
#include "handlers/catalog/transfer_offer.hpp"
#include "handlers/catalog/video_editors.hpp"
#include "handlers/catalog/video_preview_pages.hpp"
#include "handlers/catalog/video_remedies.hpp"
#include "handlers/catalog/video_selection_page.hpp"
#include "handlers/event_log/grant_stream_api.hpp"
#include "handlers/help/faq_editor.hpp"
#include "handlers/help/help_api.hpp"
#include "handlers/help/help_pages.hpp"
#include "handlers/help/question_pages.hpp"
#include "handlers/middleware/database_share.hpp"
#include "handlers/middleware/error_pages.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/request_body_limits.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/middleware/user_api_auth.hpp"
#include "handlers/operations/access_explanation.hpp"
#include "handlers/operations/analytics.hpp"
#include "handlers/operations/audit_log_pages.hpp"
#include "handlers/operations/boomstream_buyers.hpp"
#include "handlers/operations/boomstream_write_pause.hpp"
#include "handlers/operations/branding.hpp"
#include "handlers/operations/dead_letter_pages.hpp"
#include "handlers/operations/grant_list_api.hpp"
#include "handlers/operations/health_check.hpp"
#include "handlers/operations/health_page.hpp"
#include "handlers/operations/live_grants.hpp"
#include "handlers/operations/problem_students.hpp"
#include "handlers/operations/today_agenda.hpp"
#include "handlers/operations/today_page.hpp"
#include "handlers/operations/unlock_latency.hpp"
#include "handlers/operations/work_requests_api.hpp"
#include "handlers/people/bot_invitation.hpp"
#include "handlers/people/course_closure.hpp"
#include "handlers/people/former_students.hpp"
#include "handlers/people/merge_accounts.hpp"
#include "handlers/people/restore_access.hpp"
#include "handlers/people/roles_api.hpp"
#include "handlers/people/student_expiry.hpp"
#include "handlers/people/student_import_routes.hpp"
#include "handlers/people/student_list_page.hpp"
#include "handlers/people/student_page.hpp"
#include "handlers/people/students_csv.hpp"
#include "handlers/people/team_api.hpp"
#include "handlers/people/team_invitation_page.hpp"
#include "handlers/people/team_pages.hpp"
#include "handlers/people/undo_lesson_access.hpp"
#include "handlers/people/user_erasure.hpp"
#include "handlers/people/users_api.hpp"
#include "handlers/profile/account_api.hpp"
#include "handlers/profile/api_key_pages.hpp"
#include "handlers/profile/block_sender.hpp"
#include "handlers/profile/change_email.hpp"
#include "handlers/profile/change_password.hpp"
#include "handlers/profile/profile.hpp"
#include "handlers/profile/self_merge.hpp"
#include "handlers/search/search_page.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "handlers/sign_in/connect_stepik.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/email_sign_in.hpp"
#include "handlers/sign_in/linked_accounts.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_sign_in_and_reset.hpp"
#include "handlers/sign_in/reauthentication.hpp"
#include "handlers/sign_in/second_factor.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "handlers/sign_in/sign_in_links.hpp"
#include "handlers/sign_in/sign_out_everywhere.hpp"
#include "handlers/sign_in/stepik_sign_in.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "handlers/student/change_stream.hpp"
#include "handlers/student/course_completion.hpp"
#include "handlers/student/dashboard.hpp"
#include "handlers/student/free_lesson.hpp"
#include "handlers/student/front_page.hpp"
#include "handlers/student/lesson.hpp"
#include "handlers/student/lesson_link.hpp"
#include "handlers/student/lesson_search.hpp"
#include "handlers/student/library_page.hpp"
#include "handlers/student/mini_app.hpp"
#include "handlers/student/mini_app_auth.hpp"
#include "handlers/student/player.hpp"
#include "handlers/student/posters_and_covers.hpp"
#include "handlers/student/progress_refresh.hpp"
#include "handlers/student/watch_progress.hpp"
#include "integrations.hpp"

#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/role.hpp"
#include "handlers/sign_in/connect_telegram.hpp"
#include "handlers/student/stalled_player.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// ---- Body size limits: a line of the table that gives none gets its middleware's limit ----

constexpr std::size_t kilobyte = 1024;
constexpr std::size_t anonymous_body_limit = http::unchecked_body; // on every route, whatever its limit
constexpr std::size_t default_body_limit = 16 * kilobyte;
constexpr std::size_t text_limit = 32 * kilobyte;    // 2,000 characters of any script, escaped
constexpr std::size_t list_limit = 64 * kilobyte;    // of lessons or of a lesson's videos
constexpr std::size_t table_limit = 1024 * kilobyte; // of students or of a course's videos

// The deadline for sign-in attempts, which may have to wait in a queue (login_protection.hpp).
constexpr std::chrono::seconds sign_in_deadline{60};

struct route_target
{
    route_target(guarded_handler target)
        : handler(std::move(target.handler)), find_sender(std::move(target.find_sender))
    {}
    route_target(http::handler target, std::size_t limit, std::chrono::seconds timeout = {})
        : handler(std::move(target)), body_limit(limit), deadline(timeout)
    {}

    http::handler handler;
    sender_lookup find_sender;
    std::size_t body_limit = default_body_limit;
    std::chrono::seconds deadline{0};
};

struct route_entry
{
    const char* method;
    const char* pattern;
    route_target target;
    std::size_t body_limit = 0; // 0: the limit of `target`
};

using public_page_handler = async::task<http::response> (*)(gateway&, http::request&);

async::task<http::response> with_own_not_found_page(
    gateway& site, http::request& request, async::task<http::response> page)
{
    auto response = co_await std::move(page);
    if (response.status == 404)
        co_await personalize_not_found_page(site, request, response);
    co_return response;
}

async::task<http::response> run_public_page_handler(
    gateway& site, http::request& request, public_page_handler page)
{
    const user_limits::work render = [&site, &request, page] { return page(site, request); };
    return with_own_not_found_page(site, request, run_in_database_share(site, request, render));
}

// Only the deep check reads the database. A platform's liveness probe must not queue for a database connection.
async::task<http::response> run_health_check(gateway& site, http::request& request)
{
    return request.query.get("deep") ? run_public_page_handler(site, request, health_check)
                                     : health_check(site, request);
}

template <sign_in_start Start, public_page_handler Page>
async::task<http::response> on_site_host(gateway& app, http::request& request)
{
    const auto url = sign_in_redirect_url(
        app.urls.site, {.start = Start,
                           .target = request.target,
                           .host = request.headers.get("Host").value_or(""),
                           .forwarded_host = request.headers.get("X-Forwarded-Host").value_or("")});
    if (url)
        co_return http::response::redirect(*url);
    co_return co_await Page(app, request);
}

} // namespace

// NOLINTNEXTLINE(readability-function-size): this is a table.
std::vector<http::route> routes(gateway& app)
{
    using namespace api_scope;
    // Accepts the admin token, and personal keys that have `scope` and whose owner satisfies `required_access`. For a
    // member of a team, the courses count where the member holds `required_right`.
    const auto tools = [&app](std::string_view scope, access_level required_access, right required_right,
                           api_handler handler) {
        return with_api_auth(
            app, {scope, required_access, /*has_external_effects=*/false, required_right}, handler);
    };
    const auto admin = [&app](api_handler handler) { return with_api_auth(app, {}, handler); };
    const auto daemons = [&app](api_handler handler) {
        return with_api_auth(app, {me, access_level::daemons}, handler);
    };
    // For routes that need no authentication.
    const auto open = [&app](public_page_handler page) {
        return route_target(
            [&app, page](http::request& request) { return run_public_page_handler(app, request, page); },
            anonymous_body_limit);
    };
    // For public forms that check a credential. Their rate limiting may queue a request, so they have a longer
    // deadline.
    const auto sign_in_form_route = [&app](public_page_handler page) {
        return route_target(
            [&app, page](http::request& request) { return run_public_page_handler(app, request, page); },
            anonymous_body_limit, sign_in_deadline);
    };
    // For public routes that read no database. They do not queue for it, so they are served even while it is slow.
    const auto from_memory = [&app](public_page_handler page) {
        return route_target(
            [&app, page](
                http::request& request) { return with_own_not_found_page(app, request, page(app, request)); },
            anonymous_body_limit);
    };
    const std::vector<route_entry> table = {
        // People
        {"POST", "/v1/users", tools(people, access_level::any_staff, right::owner, create_user_route)},
        {"GET", "/v1/users", tools(read, access_level::any_staff, right::students, list_users_route)},
        {"GET", "/v1/users/{id}", tools(read, access_level::any_staff, right::students, get_user_route)},
        {"PATCH", "/v1/users/{id}", tools(people, access_level::any_staff, right::owner, update_user_route)},
        {"POST", "/v1/users/{id}/rotate-code",
            tools(people, access_level::any_staff, right::owner, rotate_access_code_route)},
        {"GET", "/v1/users/{id}/lessons",
            tools(read, access_level::any_staff, right::students, user_lessons_route)},
        {"POST", "/v1/users/{id}/lessons",
            tools(grants, access_level::any_staff, right::students, request_lesson_access_route), list_limit},
        {"POST", "/v1/undo/{id}", tools(grants, access_level::any_staff, right::students, undo_route)},
        {"GET", "/v1/users/{id}/timeline",
            tools(read, access_level::any_staff, right::students, user_timeline_route)},
        {"GET", "/v1/users/{id}/roles",
            tools(read, access_level::any_staff, right::students, user_roles_route)},
        {"PUT", "/v1/users/{id}/roles", admin(assign_role_route)},
        {"DELETE", "/v1/users/{id}/roles", admin(remove_role_route)},
        {"POST", "/v1/users/{id}/merge", admin(merge_route)},
        {"DELETE", "/v1/users/{id}/second-factor", admin(reset_two_factor_route)},
        {"DELETE", "/v1/users/{id}", admin(erase_user_route)},
        {"GET", "/v1/roles", admin(list_roles_route)},

        {"GET", "/v1/users/{id}/courses/{course_id}/access-expiry",
            tools(read, access_level::course_staff, right::students, student_expiry_route)},
        {"PUT", "/v1/users/{id}/courses/{course_id}/access-expiry",
            tools(grants, access_level::course_staff, right::students, update_student_expiry_route)},
        {"DELETE", "/v1/users/{id}/courses/{course_id}/access-expiry",
            tools(grants, access_level::course_staff, right::students, update_student_expiry_route)},
        {"GET", "/v1/users/{id}/courses/{course_id}/closure",
            tools(read, access_level::course_staff, right::students, course_closure_route)},
        {"PUT", "/v1/users/{id}/courses/{course_id}/closure",
            tools(grants, access_level::course_staff, right::students, update_course_closure_route)},
        {"DELETE", "/v1/users/{id}/courses/{course_id}/closure",
            tools(grants, access_level::course_staff, right::students, update_course_closure_route)},

        {"GET", "/v1/imports", tools(read, access_level::any_staff, right::owner, list_imports_route)},
        {"POST", "/v1/imports", tools(people, access_level::any_staff, right::owner, create_import_route),
            table_limit},
        {"GET", "/v1/imports/{id}", tools(read, access_level::any_staff, right::owner, get_import_route)},
        {"GET", "/v1/imports/{id}/rows",
            tools(read, access_level::any_staff, right::owner, import_rows_route)},
        {"POST", "/v1/imports/{id}/start",
            tools(people, access_level::any_staff, right::owner, start_import_route)},
        {"POST", "/v1/imports/{id}/codes",
            tools(people, access_level::any_staff, right::owner, import_codes_route)},

        // Course settings
        {"GET", "/v1/courses", tools(read, access_level::any_staff, right::member, list_courses_route)},
        {"GET", "/v1/courses/{course_id}",
            tools(read, access_level::course_staff, right::member, get_course_route)},
        {"PUT", "/v1/courses/{course_id}",
            tools(courses, access_level::course_staff, right::course, put_course_route)},
        {"PUT", "/v1/courses/{course_id}/archive",
            tools(courses, access_level::course_staff, right::owner, archive_course_route)},
        {"DELETE", "/v1/courses/{course_id}/archive",
            tools(courses, access_level::course_staff, right::owner, archive_course_route)},
        {"GET", "/v1/courses/{course_id}/transfer",
            tools(read, access_level::course_staff, right::owner, transfer_route)},
        {"PUT", "/v1/courses/{course_id}/transfer", admin(change_transfer_route)},
        {"DELETE", "/v1/courses/{course_id}/transfer",
            tools(courses, access_level::course_staff, right::owner, change_transfer_route)},
        {"POST", "/v1/course-transfers/{course_id}",
            tools(courses, access_level::any_staff, right::owner, accept_transfer_route)},
        {"POST", "/v1/courses/{course_id}/sweeps",
            tools(grants, access_level::course_repair, right::students, request_sweep_route)},
        {"GET", "/v1/courses/{course_id}/sweeps",
            tools(read, access_level::course_staff, right::students, sweep_status_route)},
        {"POST", "/v1/courses/{course_id}/key-checks",
            tools(courses, access_level::course_staff, right::owner, verify_credentials_route)},
        {"GET", "/v1/courses/{course_id}/videos",
            tools(read, access_level::course_staff, right::course, list_project_videos_route)},
        {"PUT", "/v1/courses/{course_id}/subscriptions/{code}",
            tools(courses, access_level::course_staff, right::course, put_subscription_route)},
        {"PUT", "/v1/courses/{course_id}/lessons/{lesson_id}/media",
            tools(courses, access_level::course_staff, right::course, put_lesson_media_route), list_limit},
        {"GET", "/v1/courses/{course_id}/lessons/{lesson_id}/description",
            tools(read, access_level::course_staff, right::course, lesson_description_route)},
        {"PUT", "/v1/courses/{course_id}/lessons/{lesson_id}/description",
            tools(courses, access_level::course_staff, right::course, put_description_route), text_limit},
        {"GET", "/v1/courses/{course_id}/media",
            tools(read, access_level::course_staff, right::course, media_route)},
        {"PUT", "/v1/courses/{course_id}/media",
            tools(courses, access_level::course_staff, right::course, replace_media_route), table_limit},
        {"POST", "/v1/courses/{course_id}/media",
            tools(courses, access_level::course_staff, right::course, put_many_media_route), table_limit},
        {"GET", "/v1/courses/{course_id}/subscription",
            tools(read, access_level::course_staff, right::course, subscription_route)},
        {"PUT", "/v1/courses/{course_id}/subscription",
            tools(courses, access_level::course_staff, right::owner, change_subscription_route)},
        {"GET", "/v1/courses/{course_id}/free-lessons",
            tools(read, access_level::course_staff, right::course, free_lessons_route)},
        {"PUT", "/v1/courses/{course_id}/free-lessons",
            tools(courses, access_level::course_staff, right::free_access, put_free_lessons_route)},
        {"PUT", "/v1/courses/{course_id}/rules",
            tools(courses, access_level::course_staff, right::course, put_rule_route)},
        {"DELETE", "/v1/courses/{course_id}/rules",
            tools(courses, access_level::course_staff, right::course, remove_rule_route)},
        {"GET", "/v1/courses/{course_id}/former-students",
            tools(read, access_level::course_staff, right::students, former_students_route)},
        {"POST", "/v1/courses/{course_id}/former-students",
            tools(grants, access_level::course_staff, right::students, revoke_former_students_route),
            table_limit},
        {"GET", "/v1/courses/{course_id}/rule-preview",
            tools(read, access_level::course_staff, right::course, rule_impact_route)},
        {"PUT", "/v1/courses/{course_id}/unlock-dates",
            tools(courses, access_level::course_staff, right::course, put_unlock_dates_route)},
        {"GET", "/v1/courses/{course_id}/unlock-date-preview",
            tools(read, access_level::course_staff, right::course, unlock_date_preview_route)},

        // A course's team
        {"GET", "/v1/courses/{course_id}/team",
            tools(read, access_level::course_staff, right::owner, team_route)},
        {"POST", "/v1/courses/{course_id}/team/invitations",
            tools(courses, access_level::course_staff, right::owner, team_invite_route)},
        {"DELETE", "/v1/courses/{course_id}/team/invitations/{id}",
            tools(courses, access_level::course_staff, right::owner, revoke_team_invitation_route)},
        {"PUT", "/v1/courses/{course_id}/team/members/{id}", admin(put_member_route)},
        {"DELETE", "/v1/courses/{course_id}/team/members/{id}",
            tools(courses, access_level::course_staff, right::owner, remove_member_route)},

        // Work requests to other daemons
        {"POST", "/v1/grants", tools(grants, access_level::any_staff, right::students, grant_route)},
        {"POST", "/v1/revocations", tools(grants, access_level::any_staff, right::students, revoke_route)},
        {"POST", "/v1/device-resets",
            tools(grants, access_level::any_staff, right::students, add_devices_route)},
        {"POST", "/v1/syncs", tools(grants, access_level::any_staff, right::students, sync_student_route)},
        {"POST", "/v1/courses/{course_id}/audits",
            tools(grants, access_level::course_repair, right::students, reconcile_route)},
        {"GET", "/v1/courses/{course_id}/audits",
            tools(read, access_level::course_staff, right::students, list_audits_route)},
        {"GET", "/v1/requests/{request_id}",
            tools(read, access_level::any_staff, right::students, get_request_route)},

        // Health
        {"GET", "/v1/today", tools(read, access_level::any_staff, right::member, today_route)},
        {"GET", "/v1/problems", tools(read, access_level::any_staff, right::students, list_problems_route)},
        {"GET", "/v1/boomstream/write-pause",
            tools(read, access_level::any_staff, right::students, write_pause_route)},
        {"PUT", "/v1/boomstream/write-pause",
            tools(grants, access_level::any_staff, right::owner, set_write_pause_route)},
        {"GET", "/v1/courses/{course_id}/external-buyers",
            tools(read, access_level::course_staff, right::owner, list_external_buyers_route)},
        {"POST", "/v1/courses/{course_id}/external-buyers/resolve",
            tools(grants, access_level::course_staff, right::owner, buyer_decision_route)},
        {"GET", "/v1/failures", tools(read, access_level::any_staff, right::students, list_failures_route)},
        {"POST", "/v1/failures/retry",
            tools(grants, access_level::any_staff, right::students, retry_failed_grants_route)},
        {"GET", "/v1/dead-letters",
            tools(read, access_level::any_staff, right::owner, list_dead_letters_route)},
        {"GET", "/v1/dead-letters/{queue}",
            tools(read, access_level::any_staff, right::owner, preview_dead_letters_route)},
        {"POST", "/v1/dead-letters/{queue}",
            with_api_auth(
                app, {grants, access_level::any_staff, /*has_external_effects=*/true}, redrive_route)},
        {"GET", "/v1/redrives/{redrive_id}",
            tools(read, access_level::any_staff, right::owner, redrive_result_route)},

        // Branding
        {"GET", "/v1/school", admin(branding_route)},
        {"PUT", "/v1/school", admin(put_branding_route), site::image_body_limit},

        // Reports
        {"GET", "/v1/grants", tools(read, access_level::any_staff, right::students, list_grants_route)},
        {"GET", "/v1/grants/latency",
            tools(read, access_level::any_staff, right::students, unlock_latency_route)},
        {"GET", "/v1/grants/stream", tools(read, access_level::any_staff, right::owner, grant_stream_route)},
        {"GET", "/v1/access-explanation",
            tools(read, access_level::any_staff, right::students, explain_access_route)},
        {"GET", "/v1/courses/{course_id}/analytics",
            tools(read, access_level::course_staff, right::students, analytics_route)},
        {"GET", "/v1/courses/{course_id}/students",
            tools(read, access_level::course_staff, right::students, segment_students_route)},
        {"GET", "/v1/students/csv", tools(read, access_level::any_staff, right::exports, students_csv_route)},
        {"GET", "/v1/audit-log", tools(read, access_level::any_staff, right::owner, audit_log_route)},

        // A person's own account: by API key or, for reads, by session
        {"GET", "/v1/me", with_user_api_auth(app, my_account_route)},
        {"PATCH", "/v1/me", with_user_api_auth(app, update_my_account_route)},
        {"GET", "/v1/me/dashboard", with_user_api_auth(app, own_dashboard_route)},
        {"GET", "/v1/me/stream", with_user_api_auth(app, change_stream)},
        {"GET", "/v1/me/lessons/{id}", with_user_api_auth(app, own_lesson_route)},
        {"POST", "/v1/me/checks", with_user_api_auth(app, refresh_progress_route)},
        {"GET", "/v1/me/sessions", with_user_api_auth(app, my_sessions_route)},
        {"DELETE", "/v1/me/sessions", with_user_api_auth(app, end_my_sessions_route)},
        {"DELETE", "/v1/me/sessions/{id}", with_user_api_auth(app, end_my_session_route)},
        {"DELETE", "/v1/me/api-keys/{id}", with_user_api_auth(app, revoke_my_api_key_route)},
        {"GET", "/v1/me/data", with_user_api_auth(app, export_my_data_route)},
        {"POST", "/v1/me/sign-in-links", with_user_api_auth(app, create_my_sign_in_link_route)},

        // For our bot: linking Telegram accounts to users
        {"POST", "/v1/telegram-links", daemons(link_telegram_route)},
        {"POST", "/v1/telegram-links/emails", daemons(email_telegram_code_route)},
        {"POST", "/v1/telegram-links/pages", daemons(create_telegram_page_route)},

        // Pages
        {"GET", "/", open(home_page)},
        {"GET", "/library", with_session_auth(app, library_page)},
        {"GET", "/dashboard", with_session_auth(app, dashboard_page)},
        {"GET", "/dashboard/courses", with_session_auth(app, courses_fragment)},
        {"GET", "/dashboard/updates", with_session_auth(app, change_stream)},
        {"POST", "/dashboard/check", with_session_auth(app, refresh_progress_form)},
        {"GET", "/finished/{course_id}", with_session_auth(app, completion_page)},
        {"GET", "/me", with_session_auth(app, me_page)},
        {"GET", "/assets/{file}", from_memory(asset_route)},
        {"GET", "/school/{file}", open(branding_asset_route)},
        {"GET", "/openapi.yaml", from_memory(api_description_route)},
        {"POST", "/language", from_memory(language_route)},

        // The FAQ, and support questions
        {"GET", "/help", {with_optional_auth(app, help_page), anonymous_body_limit}},
        {"GET", "/help/ask", with_session_auth(app, ask_page)},
        {"POST", "/help/ask", with_session_auth(app, ask_form), text_limit},
        {"GET", "/help/questions/{id}", with_session_auth(app, own_question_page)},
        {"POST", "/help/questions/{id}", with_session_auth(app, follow_up_form), text_limit},
        {"GET", "/app/help", from_memory(app_shell)},
        {"GET", "/app/help/ask", from_memory(app_shell)},
        {"GET", "/app/help/questions/{id}", from_memory(app_shell)},
        {"GET", "/app/parts/help", with_mini_app_auth(app, help_page)},
        {"GET", "/app/parts/help/ask", with_mini_app_auth(app, ask_page)},
        {"POST", "/app/help/ask", with_mini_app_auth(app, ask_form), text_limit},
        {"GET", "/app/parts/help/questions/{id}", with_mini_app_auth(app, own_question_page)},
        {"POST", "/app/help/questions/{id}", with_mini_app_auth(app, follow_up_form), text_limit},
        {"GET", "/admin/questions", with_staff_auth(app, right::students, questions_page)},
        {"GET", "/admin/questions/{id}", with_staff_auth(app, right::students, question_page)},
        {"POST", "/admin/questions/{id}", with_staff_auth(app, right::students, answer_form), text_limit},
        {"POST", "/admin/questions/{id}/faq", with_staff_auth(app, right::students, question_to_faq_form)},
        {"GET", "/admin/faq", with_staff_auth(app, right::course, faq_page)},
        {"POST", "/admin/faq", with_staff_auth(app, right::course, faq_form), text_limit},
        {"GET", "/v1/faq", tools(read, access_level::any_staff, right::course, faq_route)},
        {"POST", "/v1/faq", tools(courses, access_level::any_staff, right::course, add_faq_route),
            text_limit},
        {"PATCH", "/v1/faq/{id}", tools(courses, access_level::any_staff, right::course, change_faq_route),
            text_limit},
        {"DELETE", "/v1/faq/{id}", tools(courses, access_level::any_staff, right::course, remove_faq_route)},
        {"GET", "/v1/questions", tools(read, access_level::any_staff, right::students, questions_route)},
        {"GET", "/v1/questions/{id}", tools(read, access_level::any_staff, right::students, question_route)},
        {"POST", "/v1/questions/{id}/answers",
            tools(people, access_level::any_staff, right::students, answer_question_route), text_limit},
        {"POST", "/v1/questions/{id}/close",
            tools(people, access_level::any_staff, right::students, close_question_route)},
        {"GET", "/v1/me/questions", with_user_api_auth(app, own_questions_route)},
        {"POST", "/v1/me/questions", with_user_api_auth(app, ask_question_route), text_limit},
        {"POST", "/v1/chat-questions", daemons(ask_in_chat_route), text_limit},

        // A lesson and its video
        {"GET", "/go/{course_id}/{lesson_id}", with_session_auth(app, lesson_link_page)},
        {"GET", "/lessons", with_session_auth(app, lesson_search_page)},
        {"GET", "/lessons/{id}", with_session_auth(app, lesson_page)},
        {"POST", "/lessons/{id}/watch", with_session_auth(app, watch_form)},
        {"GET", "/play/{secret_id}", open(play_route)},
        {"POST", "/play/{secret_id}", open(stalled_player_route)},
        {"POST", "/play/{secret_id}/watched", open(watch_progress_route)},
        {"GET", "/free/{course_id}/{lesson_id}", open(free_lesson_page)},
        {"GET", "/free/{course_id}/{lesson_id}/poster", open(free_poster_route)},
        {"GET", "/posters/{poster_id}", open(poster_route)},
        {"GET", "/covers/{cover_id}", open(cover_route)},

        // Profile
        {"GET", "/profile", with_session_auth(app, profile_page)},
        {"POST", "/profile", with_session_auth(app, profile_form)},
        {"POST", "/profile/notifications", with_session_auth(app, notification_settings_form)},
        {"GET", "/profile/sign-in-methods", with_session_auth(app, permanent_method_page)},
        {"GET", "/profile/email", with_session_auth(app, change_email_page)},
        {"POST", "/profile/email", with_session_auth(app, change_email_form)},
        {"GET", "/profile/email/confirm", with_session_auth(app, confirm_email_page)},
        {"POST", "/profile/email/confirm", with_session_auth(app, confirm_email_form)},
        {"GET", "/profile/blocked-senders", with_session_auth(app, blocked_senders_page)},
        {"POST", "/profile/blocked-senders", with_session_auth(app, unblock_sender_form)},
        {"GET", "/block-sender", open(block_sender_page)},
        {"POST", "/block-sender", open(block_sender_form)},
        {"GET", "/profile/api-keys", with_session_auth(app, api_keys_page)},
        {"POST", "/profile/api-keys", with_session_auth(app, create_api_key_form)},
        {"POST", "/profile/api-keys/revoke", with_session_auth(app, revoke_api_key_form)},
        {"GET", "/profile/export", with_session_auth(app, export_my_data_route)},
        {"POST", "/profile/delete", with_session_auth(app, delete_account_form)},

        // The admin area: authors and staff
        {"GET", "/admin", with_staff_auth(app, right::member, today_page)},
        {"GET", "/admin/search", with_staff_auth(app, right::member, search_page)},
        {"GET", "/admin/updates", with_staff_auth(app, right::member, staff_updates_stream)},
        {"GET", "/admin/students", with_staff_auth(app, right::students, students_page)},
        {"POST", "/admin/students", with_staff_auth(app, right::owner, create_student_form)},
        {"GET", "/admin/students/csv", with_staff_auth(app, right::exports, download_students_csv)},
        {"GET", "/admin/students/import", with_staff_auth(app, right::owner, import_page)},
        {"POST", "/admin/students/import", with_staff_auth(app, right::owner, upload_import_form),
            table_limit},
        {"GET", "/admin/students/imports/{id}", with_staff_auth(app, right::owner, import_details_page)},
        {"POST", "/admin/students/imports/{id}", with_staff_auth(app, right::owner, start_import_form)},
        {"POST", "/admin/students/imports/{id}/emails",
            with_staff_auth(app, right::owner, send_import_invitations_form)},
        {"GET", "/admin/students/imports/{id}/csv",
            with_staff_auth(app, right::owner, download_import_results)},
        {"GET", "/admin/students/{id}", with_staff_auth(app, right::member, student_page)},
        {"POST", "/admin/students/{id}/notes", with_staff_auth(app, right::students, add_note_form)},
        {"POST", "/admin/students/{id}/notes/{note_id}/delete",
            with_staff_auth(app, right::students, delete_note_form)},
        {"POST", "/admin/students/{id}/lessons", with_staff_auth(app, right::students, student_lessons_form),
            list_limit},
        {"POST", "/admin/students/{id}/access-expiry",
            with_staff_auth(app, right::students, student_expiry_form)},
        {"GET", "/admin/students/{id}/courses/{course_id}/closure",
            with_staff_auth(app, right::students, course_closure_page)},
        {"POST", "/admin/students/{id}/courses/{course_id}/closure",
            with_staff_auth(app, right::students, course_closure_form)},
        {"POST", "/admin/undo/{id}", with_staff_auth(app, right::students, undo_form)},
        {"POST", "/admin/students/{id}/rotate-code",
            with_staff_auth(app, right::owner, reset_access_code_form)},
        {"POST", "/admin/students/{id}/account", with_staff_auth(app, right::owner, student_account_form)},
        {"POST", "/admin/students/{id}/roles", with_staff_auth(app, right::owner, student_roles_form)},
        {"POST", "/admin/students/{id}/stepik", with_staff_auth(app, right::owner, find_on_stepik_form)},
        {"POST", "/admin/students/{id}/invitation", with_staff_auth(app, right::owner, invite_to_bot_form)},
        {"POST", "/admin/students/{id}/sign-in-link",
            with_staff_auth(app, right::sign_in_links, restore_access_form)},
        {"POST", "/admin/students/{id}/sign-out", with_staff_auth(app, right::owner, sign_out_user_form)},
        {"GET", "/admin/students/{id}/merge", with_staff_auth(app, right::owner, merge_page)},
        {"POST", "/admin/students/{id}/merge", with_staff_auth(app, right::owner, merge_form)},
        {"POST", "/admin/students/{id}/view-as", with_staff_auth(app, right::students, view_as_student_page)},
        {"GET", "/admin/students/{id}/view-as/{course_id}/{lesson_id}",
            with_staff_auth(app, right::students, lesson_as_student_page)},
        {"GET", "/admin/school", with_staff_auth(app, branding_page)},
        {"POST", "/admin/school",
            with_staff_auth(app, page_handler(branding_form).with_upload_check(check_may_brand)),
            site::image_body_limit},
        {"GET", "/admin/problems", with_staff_auth(app, right::students, health_page)},
        {"GET", "/admin/problems/students", with_staff_auth(app, right::students, problem_students_page)},
        {"GET", "/admin/problems/failures", with_staff_auth(app, right::students, failures_page)},
        {"POST", "/admin/problems/failures", with_staff_auth(app, right::students, retry_failed_grants_form)},
        {"POST", "/admin/problems/audits", with_staff_auth(app, right::students, reconcile_form)},
        {"POST", "/admin/problems/write-pause", with_staff_auth(app, right::owner, write_pause_form)},
        {"POST", "/admin/problems/devices", with_staff_auth(app, right::students, add_devices_form)},
        {"GET", "/admin/problems/external-buyers", with_staff_auth(app, right::owner, external_buyers_page)},
        {"POST", "/admin/problems/external-buyers", with_staff_auth(app, right::owner, external_buyers_form)},
        {"GET", "/admin/problems/dead-letters", with_staff_auth(app, right::owner, dead_letters_page)},
        {"POST", "/admin/problems/dead-letters", with_staff_auth(app, right::owner, dead_letters_form)},
        {"GET", "/admin/problems/redrives/{redrive_id}", with_staff_auth(app, right::owner, redrive_page)},

        // The Mini App: a shell inside Telegram, and the parts it shows
        {"GET", "/app", from_memory(app_shell)},
        {"GET", "/app/lessons", from_memory(app_shell)},
        {"GET", "/app/lessons/{id}", from_memory(app_shell)},
        {"GET", "/app/watch/{id}/{part}", from_memory(app_shell)},
        {"GET", "/app/finished/{course_id}", from_memory(app_shell)},
        {"GET", "/app/free/{course_id}/{lesson_id}", from_memory(app_shell)},
        {"GET", "/app/library", from_memory(app_shell)},
        {"GET", "/app/profile", from_memory(app_shell)},
        {"POST", "/app/session", open(app_session_route)},
        {"POST", "/app/session/end", with_mini_app_auth(app, app_sign_out_form)},
        {"GET", "/app/parts/dashboard", with_mini_app_auth(app, app_courses_fragment)},
        {"GET", "/app/parts/lessons", with_mini_app_auth(app, lesson_search_page)},
        {"GET", "/app/parts/lessons/{id}", with_mini_app_auth(app, app_lesson_fragment)},
        {"GET", "/app/parts/finished/{course_id}", with_mini_app_auth(app, app_completion_fragment)},
        {"GET", "/app/parts/library", with_mini_app_auth(app, library_page)},
        {"GET", "/app/parts/profile", with_mini_app_auth(app, mini_app_profile_fragment)},
        {"GET", "/app/updates", with_mini_app_auth(app, change_stream)},
        {"POST", "/app/dashboard/check", with_mini_app_auth(app, app_refresh_progress_form)},
        {"POST", "/app/lessons/{id}/watch", with_mini_app_auth(app, app_watch_form)},
        {"POST", "/app/profile", with_mini_app_auth(app, app_language_form)},
        {"POST", "/app/profile/notifications", with_mini_app_auth(app, app_notifications_form)},
        {"GET", "/app/play/{secret_id}", open(app_play_route)},
        {"POST", "/app/play/{secret_id}", open(stalled_player_route)},
        {"POST", "/app/play/{secret_id}/watched", open(watch_progress_route)},
        {"GET", "/app/posters/{poster_id}/{user_id}/{secret_proof}", open(app_poster_route)},
        // The admin area: monitoring
        {"GET", "/admin/grants", with_staff_auth(app, right::students, live_grants_page)},
        {"GET", "/admin/grants/stream", with_staff_auth(app, right::students, live_grants_stream)},
        {"GET", "/admin/analytics", with_staff_auth(app, right::students, analytics_page)},
        {"GET", "/admin/analytics/csv", with_staff_auth(app, right::students, analytics_csv)},
        {"GET", "/admin/analytics/students", with_staff_auth(app, right::students, segment_students_page)},
        {"GET", "/admin/analytics/students/csv", with_staff_auth(app, right::exports, segment_students_csv)},
        {"GET", "/admin/audit-log", with_staff_auth(app, right::owner, audit_log_page)},
        {"GET", "/admin/audit-log/csv", with_staff_auth(app, right::owner, audit_log_csv)},
        // The admin area: a course, its media map and its rules
        {"GET", "/admin/courses", with_staff_auth(app, right::member, admin_courses_page)},
        {"GET", "/admin/courses/connect", with_staff_auth(app, right::owner, connect_course_page)},
        {"POST", "/admin/courses/connect", with_staff_auth(app, right::owner, connect_course_form)},
        {"GET", "/admin/courses/{course_id}", with_staff_auth(app, right::member, lessons_tab_page)},
        {"POST", "/admin/courses/{course_id}", with_staff_auth(app, right::course, course_settings_form)},
        {"GET", "/admin/courses/{course_id}/former-students",
            with_staff_auth(app, right::students, former_students_page)},
        {"POST", "/admin/courses/{course_id}/former-students",
            with_staff_auth(app, right::students, revoke_former_students_form), table_limit},
        {"POST", "/admin/courses/{course_id}/contact",
            with_staff_auth(app, right::course, author_contact_form)},
        {"POST", "/admin/courses/{course_id}/setup-checklist",
            with_staff_auth(app, right::owner, dismiss_checklist_form)},
        {"GET", "/admin/courses/{course_id}/probe", with_staff_auth(app, right::owner, probe_page)},
        {"POST", "/admin/courses/{course_id}/probe", with_staff_auth(app, right::owner, probe_form)},
        {"GET", "/admin/courses/{course_id}/media/import",
            with_staff_auth(app, right::course, media_import_page)},
        {"POST", "/admin/courses/{course_id}/media", with_staff_auth(app, right::course, media_import_form),
            table_limit},
        {"POST", "/admin/courses/{course_id}/media/lesson",
            with_staff_auth(app, right::course, media_lesson_form), list_limit},
        {"POST", "/admin/courses/{course_id}/media/remedy",
            with_staff_auth(app, right::course, video_remedy_form)},
        {"GET", "/admin/courses/{course_id}/media/csv", with_staff_auth(app, right::course, media_csv)},
        {"GET", "/admin/courses/{course_id}/media/select",
            with_staff_auth(app, right::course, media_choice_page)},
        {"POST", "/admin/courses/{course_id}/media/select",
            with_staff_auth(app, right::course, media_choice_form), list_limit},
        {"GET", "/admin/courses/{course_id}/settings",
            with_staff_auth(app, right::member, course_settings_page)},
        {"POST", "/admin/courses/{course_id}/resume",
            with_staff_auth(app, right::course, resume_course_form)},
        {"POST", "/admin/courses/{course_id}/archive",
            with_staff_auth(app, right::owner, archive_course_form)},
        {"POST", "/admin/courses/{course_id}/transfer",
            with_staff_auth(app, right::owner, transfer_offer_form)},
        {"GET", "/course-transfers/{course_id}", with_session_auth(app, transfer_acceptance_page)},
        {"POST", "/course-transfers/{course_id}", with_session_auth(app, accept_transfer_form)},
        {"POST", "/admin/courses/{course_id}/subscription",
            with_staff_auth(app, right::owner, subscription_form)},
        {"POST", "/admin/courses/{course_id}/subscription/type",
            with_staff_auth(app, right::course, subscription_type_form)},
        {"GET", "/admin/courses/{course_id}/lessons/{lesson_id}/video",
            with_staff_auth(app, right::course, lesson_videos_page)},
        {"GET", "/admin/courses/{course_id}/preview",
            with_staff_auth(app, right::course, course_preview_page)},
        {"POST", "/admin/courses/{course_id}/preview",
            with_staff_auth(app, right::course, course_preview_form)},
        {"POST", "/admin/courses/{course_id}/lessons/{lesson_id}/playback",
            with_staff_auth(app, right::course, confirm_playback_form)},
        {"GET", "/admin/courses/{course_id}/lessons/{lesson_id}/preview",
            with_staff_auth(app, right::course, video_preview_page)},
        {"POST", "/admin/courses/{course_id}/lessons/{lesson_id}/preview",
            with_staff_auth(app, right::course, video_preview_form)},
        {"GET", "/admin/courses/{course_id}/lessons/{lesson_id}/free",
            with_staff_auth(app, right::course, free_lesson_settings_page)},
        {"POST", "/admin/courses/{course_id}/lessons/{lesson_id}/free",
            with_staff_auth(app, right::free_access, free_lesson_form)},
        {"GET", "/admin/courses/{course_id}/lessons/{lesson_id}/description",
            with_staff_auth(app, right::course, lesson_description_page)},
        {"POST", "/admin/courses/{course_id}/lessons/{lesson_id}/description",
            with_staff_auth(app, right::course, lesson_description_form), text_limit},
        {"GET", "/admin/courses/{course_id}/rules", with_staff_auth(app, right::course, rules_page)},
        {"POST", "/admin/courses/{course_id}/rules", with_staff_auth(app, right::course, rule_form)},
        {"GET", "/admin/courses/{course_id}/calendar",
            with_staff_auth(app, right::course, course_calendar_page)},
        {"POST", "/admin/courses/{course_id}/calendar",
            with_staff_auth(app, right::course, course_calendar_form)},

        // The admin area: a course's team
        {"GET", "/admin/courses/{course_id}/team", with_staff_auth(app, right::member, team_page)},
        {"POST", "/admin/courses/{course_id}/team/invitations",
            with_staff_auth(app, right::owner, team_invite_form)},
        {"POST", "/admin/courses/{course_id}/team/invitations/{id}",
            with_staff_auth(app, right::owner, review_team_invitation_form)},
        {"POST", "/admin/courses/{course_id}/team/members/{id}",
            with_staff_auth(app, right::owner, team_member_form)},
        {"POST", "/admin/courses/{course_id}/team/leave",
            with_staff_auth(app, right::member, leave_team_form)},
        {"GET", "/team-invitations/{secret_code}", with_session_auth(app, team_invitation_page)},
        {"POST", "/team-invitations/{secret_code}", with_session_auth(app, accept_team_invitation_form)},

        // Signing in
        {"GET", "/login", open(on_site_host<sign_in_start::form, login_page>)},
        {"POST", "/login", sign_in_form_route(login_form)},
        {"POST", "/login/email", sign_in_form_route(send_email_code_form)},
        {"GET", "/login/email", open(email_code_page)},
        {"POST", "/login/email/code", open(email_code_form)},
        {"GET", "/login/email/link", open(email_link_page)},
        {"POST", "/login/email/link", open(email_link_form)},
        {"GET", "/login/add-method", with_session_auth(app, add_sign_in_method_page)},
        {"POST", "/logout", with_first_factor_auth(app, logout_form)},
        {"GET", "/login/second-factor", with_first_factor_auth(app, two_factor_challenge_page)},
        {"POST", "/login/second-factor", with_first_factor_auth(app, two_factor_challenge_form)},
        {"GET", "/profile/second-factor", with_session_auth(app, two_factor_settings_page)},
        {"POST", "/profile/second-factor", with_session_auth(app, enable_two_factor_form)},
        {"POST", "/profile/second-factor/codes", with_session_auth(app, regenerate_recovery_codes_form)},
        {"POST", "/profile/second-factor/off", with_session_auth(app, disable_two_factor_form)},
        {"GET", "/profile/second-factor/bot", with_session_auth(app, unlock_bot_commands_page)},
        {"POST", "/profile/second-factor/bot", with_session_auth(app, unlock_bot_commands_form)},
        {"GET", "/login/reauthenticate", with_session_auth(app, reauth_page)},
        {"POST", "/login/reauthenticate", with_session_auth(app, reauth_password_form)},
        {"POST", "/login/reauthenticate/email", with_session_auth(app, reauth_email_form)},
        {"GET", "/login/resume", with_session_auth(app, resume_after_reauth_page)},
        {"GET", "/login/password", open(on_site_host<sign_in_start::form, password_sign_in_page>)},
        {"POST", "/login/password", sign_in_form_route(password_sign_in_form)},
        {"GET", "/login/password/email", open(password_reset_page)},
        {"POST", "/login/password/email", sign_in_form_route(password_reset_form)},
        {"GET", "/login/password/set", open(set_password_page)},
        {"POST", "/login/password/set", open(set_password_form)},
        {"GET", "/profile/password", with_session_auth(app, change_password_page)},
        {"POST", "/profile/password", with_session_auth(app, change_password_form)},
        {"POST", "/profile/password/email", with_session_auth(app, email_password_link_form)},
        {"POST", "/profile/password/remove", with_session_auth(app, remove_password_form)},
        {"POST", "/profile/sessions/end", with_session_auth(app, end_session_form)},
        {"GET", "/profile/sessions/end-all", with_session_auth(app, sign_out_everywhere_page)},
        {"POST", "/profile/sessions/end-all", with_session_auth(app, end_all_sessions_form)},

        // Signing in through an identity provider, and by a link
        {"GET", "/login/google", open(on_site_host<sign_in_start::provider, start_provider_sign_in>)},
        {"GET", "/login/google/callback", open(provider_callback_page)},
        {"GET", "/login/telegram", open(on_site_host<sign_in_start::provider, start_provider_sign_in>)},
        {"GET", "/login/telegram/callback", open(provider_callback_page)},
        {"GET", "/login/telegram/widget", open(telegram_widget_page)},
        {"GET", "/login/stepik", open(on_site_host<sign_in_start::provider, start_provider_sign_in>)},
        {"GET", "/login/stepik/callback", open(provider_callback_page)},
        {"POST", "/login/stepik/account", open(create_stepik_account_form)},
        {"GET", "/login/link", open(sign_in_link_page)},
        {"POST", "/login/link", open(sign_in_link_form)},
        {"GET", "/connect/stepik", with_session_auth(app, connect_stepik_page)},
        {"GET", "/profile/identities", with_session_auth(app, linked_accounts_page)},
        {"GET", "/profile/merge", with_session_auth(app, self_merge_page)},
        {"POST", "/profile/merge", with_session_auth(app, self_merge_form)},
        {"POST", "/profile/merge/begin", with_session_auth(app, begin_self_merge_form)},
        {"POST", "/profile/identities/{method}/link", with_session_auth(app, link_identity_form)},
        {"POST", "/profile/identities/{method}/unlink", with_session_auth(app, unlink_identity_form)},
        {"POST", "/profile/identities/telegram/bot", with_session_auth(app, create_bot_link_form)},
        {"GET", "/connect/telegram", with_session_auth(app, connect_telegram_page)},
        {"POST", "/v1/sign-in-links", admin(create_sign_in_link_route)},

        // Open to anybody
        {"GET", "/healthz", from_memory(run_health_check)},
    };
    std::vector<http::route> out;
    for (const auto& [method, pattern, target, body_limit] : table)
        out.push_back({method, pattern, target.handler, body_limit > 0 ? body_limit : target.body_limit,
            target.deadline, body_check_for_senders(app, target.find_sender)});
    for (const auto& added : enabled_integrations(app).routes)
        out.push_back({added.method, added.pattern, added.target.handler, default_body_limit, {},
            body_check_for_senders(app, added.target.find_sender)});
    return out;
}

} // namespace coursegate::web_gateway
