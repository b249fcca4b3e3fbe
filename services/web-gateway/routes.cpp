// Start here. Every HTTP route has one line: method, path, use case. proto-schemas/http/openapi.yaml
// describes requests and responses, and a test compares the two lists. Paths other than /healthz and those
// below /v1 are pages for people and are not described there. The use cases are in handlers/, one file per
// subject.
#include "routes.hpp"

#include "handlers/boundary/body_admission.hpp"
#include "handlers/boundary/more_proof.hpp"
#include "handlers/boundary/own_answers.hpp"
#include "handlers/boundary/refusal_pages.hpp"
#include "handlers/boundary/site.hpp"
#include "handlers/boundary/staff.hpp"
#include "handlers/catalog/connecting.hpp"
#include "handlers/catalog/contact_form.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/courses_api.hpp"
#include "handlers/catalog/first_steps.hpp"
#include "handlers/catalog/free_lesson_pages.hpp"
#include "handlers/catalog/lesson_links_page.hpp"
#include "handlers/catalog/media_api.hpp"
#include "handlers/catalog/media_choice_page.hpp"
#include "handlers/catalog/media_list.hpp"
#include "handlers/catalog/media_pages.hpp"
#include "handlers/catalog/probe_pages.hpp"
#include "handlers/catalog/rule_pages.hpp"
#include "handlers/catalog/rules_api.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/event_log/stream.hpp"
#include "handlers/help/faq_pages.hpp"
#include "handlers/help/help_api.hpp"
#include "handlers/help/help_pages.hpp"
#include "handlers/help/question_pages.hpp"
#include "handlers/operations/access_times.hpp"
#include "handlers/operations/agenda.hpp"
#include "handlers/operations/audit_log_pages.hpp"
#include "handlers/operations/buyers.hpp"
#include "handlers/operations/calendar.hpp"
#include "handlers/operations/dead_letter_pages.hpp"
#include "handlers/operations/grant_list.hpp"
#include "handlers/operations/grant_requests.hpp"
#include "handlers/operations/live_grants.hpp"
#include "handlers/operations/numbers.hpp"
#include "handlers/operations/school.hpp"
#include "handlers/operations/today.hpp"
#include "handlers/operations/trouble.hpp"
#include "handlers/operations/why.hpp"
#include "handlers/operations/write_pause.hpp"
#include "handlers/people/erasure.hpp"
#include "handlers/people/imports.hpp"
#include "handlers/people/invitation.hpp"
#include "handlers/people/leavers.hpp"
#include "handlers/people/let_in_again.hpp"
#include "handlers/people/merge.hpp"
#include "handlers/people/roles_api.hpp"
#include "handlers/people/student_end.hpp"
#include "handlers/people/student_page.hpp"
#include "handlers/people/students.hpp"
#include "handlers/people/students_csv.hpp"
#include "handlers/people/team_api.hpp"
#include "handlers/people/team_invitation_page.hpp"
#include "handlers/people/team_pages.hpp"
#include "handlers/people/undo_form.hpp"
#include "handlers/people/users_api.hpp"
#include "handlers/profile/api_key_pages.hpp"
#include "handlers/profile/block_sender.hpp"
#include "handlers/profile/own_account.hpp"
#include "handlers/profile/own_email.hpp"
#include "handlers/profile/own_merge.hpp"
#include "handlers/profile/own_password.hpp"
#include "handlers/profile/profile.hpp"
#include "handlers/sign_in/been_before.hpp"
#include "handlers/sign_in/by_email.hpp"
#include "handlers/sign_in/connect_stepik.hpp"
#include "handlers/sign_in/identities.hpp"
#include "handlers/sign_in/methods_to_keep.hpp"
#include "handlers/sign_in/password.hpp"
#include "handlers/sign_in/permanent_method.hpp"
#include "handlers/sign_in/providers.hpp"
#include "handlers/sign_in/second_factor.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "handlers/sign_in/sign_in_again.hpp"
#include "handlers/sign_in/sign_in_links.hpp"
#include "handlers/sign_in/stepik_sign_in.hpp"
#include "handlers/sign_in/telegram_links.hpp"
#include "handlers/student/app.hpp"
#include "handlers/student/app_visitor.hpp"
#include "handlers/student/change_stream.hpp"
#include "handlers/student/dashboard.hpp"
#include "handlers/student/finish.hpp"
#include "handlers/student/free_lesson.hpp"
#include "handlers/student/lesson.hpp"
#include "handlers/student/lesson_link.hpp"
#include "handlers/student/own_check.hpp"
#include "handlers/student/pictures.hpp"
#include "handlers/student/player.hpp"
#include "handlers/student/watching.hpp"
#include "integrations.hpp"

#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// ---- Body size limits: a line of the table that gives none gets its boundary's limit ----

constexpr std::size_t kilobyte = 1024;
constexpr std::size_t by_strangers = http::unchecked_body; // on every route, whatever its limit
constexpr std::size_t by_people = 16 * kilobyte;
constexpr std::size_t a_text = 32 * kilobyte;    // 2,000 characters of any script, escaped
constexpr std::size_t a_list = 64 * kilobyte;    // of lessons or of a lesson's videos
constexpr std::size_t a_table = 1024 * kilobyte; // of students or of a course's videos

// The deadline for sign-in attempts, which may have to wait in a queue (login_browser.hpp).
constexpr std::chrono::seconds with_patience{60};

struct way_in
{
    way_in(http::handler h) : handler(std::move(h)) {} // for authenticated callers
    way_in(http::handler h, std::size_t most, std::chrono::seconds longest = {})
        : handler(std::move(h)), body_limit(most), deadline(longest)
    {}

    http::handler handler;
    std::size_t body_limit = by_people;
    std::chrono::seconds deadline{0};
};

struct line
{
    const char* method;
    const char* pattern;
    way_in leads_to;
    std::size_t body_limit = 0; // 0: the limit of `leads_to`
};

using page_for_anybody = async::task<http::response> (*)(gateway&, http::request&);

async::task<http::response> open_page(gateway& g, http::request& request, page_for_anybody page)
{
    auto out = co_await page(g, request);
    if (out.status == 404)
        co_await word_missing_page(g, request, out);
    co_return out;
}

async::task<http::response> healthz(http::request&)
{
    co_return http::response::json(200, nlohmann::json{{"status", "ok"}});
}

} // namespace

// NOLINTNEXTLINE(readability-function-size): this is a table.
std::vector<http::route> routes(gateway& g)
{
    using namespace api_scope;
    // Accepts the admin token, and personal keys that have `scope` and whose owner satisfies `over`. For a
    // member of a team, the courses count where the member holds `needed`.
    const auto tools = [&g](std::string_view scope, reach over, right needed, use u) {
        return for_tools(g, {scope, over, false, needed}, u);
    };
    const auto admin = [&g](use u) { return for_tools(g, {}, u); };
    const auto daemons = [&g](use u) { return for_tools(g, {me, reach::daemons}, u); };
    const auto open = [&g](page_for_anybody page) {
        return way_in(
            [&g, page](http::request& request) { return open_page(g, request, page); }, by_strangers);
    };
    const auto guessed = [&g](page_for_anybody page) {
        return way_in(
            [&g, page](http::request& request) { return page(g, request); }, by_strangers, with_patience);
    };
    const std::vector<line> table = {
        // People
        {"POST", "/v1/users", tools(people, reach::own, right::owner, create_user_route)},
        {"GET", "/v1/users", tools(read, reach::own, right::students, list_users_route)},
        {"GET", "/v1/users/{id}", tools(read, reach::own, right::students, get_user_route)},
        {"PATCH", "/v1/users/{id}", tools(people, reach::own, right::owner, change_user_route)},
        {"POST", "/v1/users/{id}/rotate-code", tools(people, reach::own, right::owner, rotate_code_route)},
        {"GET", "/v1/users/{id}/lessons", tools(read, reach::own, right::students, user_lessons_route)},
        {"POST", "/v1/users/{id}/lessons", tools(grants, reach::own, right::students, request_lessons_route),
            a_list},
        {"POST", "/v1/undo/{id}", tools(grants, reach::own, right::students, undo_route)},
        {"GET", "/v1/users/{id}/timeline", tools(read, reach::own, right::students, user_timeline_route)},
        {"GET", "/v1/users/{id}/roles", tools(read, reach::own, right::students, roles_route)},
        {"PUT", "/v1/users/{id}/roles", admin(give_role_route)},
        {"DELETE", "/v1/users/{id}/roles", admin(take_role_route)},
        {"POST", "/v1/users/{id}/merge", admin(merge_route)},
        {"DELETE", "/v1/users/{id}/second-factor", admin(reset_factor_route)},
        {"DELETE", "/v1/users/{id}", admin(erase_user_route)},
        {"GET", "/v1/roles", admin(list_roles_route)},

        {"GET", "/v1/users/{id}/courses/{course_id}/end",
            tools(read, reach::a_course, right::students, student_end_route)},
        {"PUT", "/v1/users/{id}/courses/{course_id}/end",
            tools(grants, reach::a_course, right::students, change_student_end_route)},
        {"DELETE", "/v1/users/{id}/courses/{course_id}/end",
            tools(grants, reach::a_course, right::students, change_student_end_route)},

        {"GET", "/v1/imports", tools(read, reach::own, right::owner, list_imports_route)},
        {"POST", "/v1/imports", tools(people, reach::own, right::owner, upload_route), a_table},
        {"GET", "/v1/imports/{id}", tools(read, reach::own, right::owner, get_import_route)},
        {"GET", "/v1/imports/{id}/rows", tools(read, reach::own, right::owner, import_rows_route)},
        {"POST", "/v1/imports/{id}/start", tools(people, reach::own, right::owner, start_import_route)},
        {"POST", "/v1/imports/{id}/codes", tools(people, reach::own, right::owner, import_codes_route)},

        // Courses: what authors decide
        {"GET", "/v1/courses", tools(read, reach::own, right::member, list_courses_route)},
        {"GET", "/v1/courses/{course_id}", tools(read, reach::a_course, right::member, get_course_route)},
        {"PUT", "/v1/courses/{course_id}", tools(courses, reach::a_course, right::course, put_course_route)},
        {"POST", "/v1/courses/{course_id}/sweeps",
            tools(grants, reach::repairs, right::students, request_sweep_route)},
        {"GET", "/v1/courses/{course_id}/sweeps", tools(read, reach::a_course, right::students, sweep_route)},
        {"POST", "/v1/courses/{course_id}/try-keys",
            tools(courses, reach::a_course, right::owner, try_keys_route)},
        {"GET", "/v1/courses/{course_id}/videos", tools(read, reach::a_course, right::course, videos_route)},
        {"PUT", "/v1/courses/{course_id}/subscriptions/{code}",
            tools(courses, reach::a_course, right::course, put_subscription_route)},
        {"PUT", "/v1/courses/{course_id}/lessons/{lesson_id}/media",
            tools(courses, reach::a_course, right::course, put_lesson_media_route), a_list},
        {"GET", "/v1/courses/{course_id}/media", tools(read, reach::a_course, right::course, media_route)},
        {"PUT", "/v1/courses/{course_id}/media",
            tools(courses, reach::a_course, right::course, put_whole_media_route), a_table},
        {"POST", "/v1/courses/{course_id}/media",
            tools(courses, reach::a_course, right::course, put_many_media_route), a_table},
        {"GET", "/v1/courses/{course_id}/subscription",
            tools(read, reach::a_course, right::course, subscription_route)},
        {"PUT", "/v1/courses/{course_id}/subscription",
            tools(courses, reach::a_course, right::owner, change_subscription_route)},
        {"GET", "/v1/courses/{course_id}/free-lessons",
            tools(read, reach::a_course, right::course, free_lessons_route)},
        {"PUT", "/v1/courses/{course_id}/free-lessons",
            tools(courses, reach::a_course, right::free_access, put_free_lessons_route)},
        {"PUT", "/v1/courses/{course_id}/rules",
            tools(courses, reach::a_course, right::course, put_rule_route)},
        {"DELETE", "/v1/courses/{course_id}/rules",
            tools(courses, reach::a_course, right::course, remove_rule_route)},
        {"GET", "/v1/courses/{course_id}/left", tools(read, reach::a_course, right::students, leavers_route)},
        {"POST", "/v1/courses/{course_id}/left",
            tools(grants, reach::a_course, right::students, close_leavers_route), a_table},
        {"GET", "/v1/courses/{course_id}/gains",
            tools(read, reach::a_course, right::course, rule_gains_route)},

        // A course's team
        {"GET", "/v1/courses/{course_id}/team", tools(read, reach::a_course, right::owner, team_route)},
        {"POST", "/v1/courses/{course_id}/team/invitations",
            tools(courses, reach::a_course, right::owner, team_invite_route)},
        {"DELETE", "/v1/courses/{course_id}/team/invitations/{id}",
            tools(courses, reach::a_course, right::owner, team_withdraw_route)},
        {"PUT", "/v1/courses/{course_id}/team/members/{id}", admin(put_member_route)},
        {"DELETE", "/v1/courses/{course_id}/team/members/{id}",
            tools(courses, reach::a_course, right::owner, remove_member_route)},

        // What other daemons are asked to do
        {"POST", "/v1/grants", tools(grants, reach::own, right::students, grant_route)},
        {"POST", "/v1/revokes", tools(grants, reach::own, right::students, revoke_route)},
        {"POST", "/v1/devices", tools(grants, reach::own, right::students, devices_route)},
        {"POST", "/v1/syncs", tools(grants, reach::own, right::students, sync_route)},
        {"POST", "/v1/courses/{course_id}/audits",
            tools(grants, reach::repairs, right::students, audit_route)},
        {"GET", "/v1/courses/{course_id}/audits",
            tools(read, reach::a_course, right::students, list_audits_route)},
        {"GET", "/v1/requests/{request_id}", tools(read, reach::own, right::students, get_request_route)},

        // Trouble
        {"GET", "/v1/today", tools(read, reach::own, right::member, today_route)},
        {"GET", "/v1/trouble", tools(read, reach::own, right::students, list_trouble_route)},
        {"GET", "/v1/boomstream/writes", tools(read, reach::own, right::students, write_pause_route)},
        {"PUT", "/v1/boomstream/writes", tools(grants, reach::own, right::owner, switch_writes_route)},
        {"GET", "/v1/courses/{course_id}/foreign-buyers",
            tools(read, reach::a_course, right::owner, list_foreign_buyers_route)},
        {"POST", "/v1/courses/{course_id}/foreign-buyers",
            tools(grants, reach::a_course, right::owner, decide_on_buyers_route)},
        {"GET", "/v1/failures", tools(read, reach::own, right::students, list_failures_route)},
        {"POST", "/v1/failures/retry", tools(grants, reach::own, right::students, retry_route)},
        {"GET", "/v1/parked-messages", tools(read, reach::own, right::owner, list_dead_letters_route)},
        {"GET", "/v1/parked-messages/{queue}",
            tools(read, reach::own, right::owner, preview_dead_letters_route)},
        {"POST", "/v1/parked-messages/{queue}", for_tools(g, {grants, reach::own, true}, redrive_route)},
        {"GET", "/v1/redrives/{redrive_id}", tools(read, reach::own, right::owner, redrive_result_route)},

        // The school's own name, mark and colour
        {"GET", "/v1/school", admin(school_route)},
        {"PUT", "/v1/school", admin(put_school_route), a_table},

        // Reports
        {"GET", "/v1/grants", tools(read, reach::own, right::students, list_grants_route)},
        {"GET", "/v1/grants/times", tools(read, reach::own, right::students, access_times_route)},
        {"GET", "/v1/grants/stream", tools(read, reach::own, right::owner, stream_route)},
        {"GET", "/v1/why", tools(read, reach::own, right::students, why_route)},
        {"GET", "/v1/courses/{course_id}/numbers",
            tools(read, reach::a_course, right::students, numbers_route)},
        {"GET", "/v1/courses/{course_id}/students",
            tools(read, reach::a_course, right::students, counted_students_route)},
        {"GET", "/v1/students/csv", tools(read, reach::own, right::exports, students_csv_route)},
        {"GET", "/v1/audit-log", tools(read, reach::own, right::owner, audit_log_route)},

        // Telling authors' programs what happens

        // A person's own account: by API key or, for reads, by session
        {"GET", "/v1/me", for_person(g, own_account_route)},
        {"PATCH", "/v1/me", for_person(g, change_own_account_route)},
        {"GET", "/v1/me/dashboard", for_person(g, own_dashboard_route)},
        {"GET", "/v1/me/stream", for_person(g, change_stream)},
        {"GET", "/v1/me/lessons/{id}", for_person(g, own_lesson_route)},
        {"POST", "/v1/me/checks", for_person(g, own_check_route)},
        {"GET", "/v1/me/sessions", for_person(g, own_sessions_route)},
        {"DELETE", "/v1/me/sessions", for_person(g, end_own_sessions_route)},
        {"DELETE", "/v1/me/sessions/{id}", for_person(g, end_own_session_route)},
        {"DELETE", "/v1/me/api-keys/{id}", for_person(g, revoke_own_key_route)},
        {"GET", "/v1/me/data", for_person(g, own_data_route)},
        {"POST", "/v1/me/sign-in-links", for_person(g, make_own_link_route)},

        // For our bot: linking Telegram accounts to users
        {"POST", "/v1/telegram-links", daemons(link_telegram_route)},
        {"POST", "/v1/telegram-links/letters", daemons(mail_telegram_code_route)},
        {"POST", "/v1/telegram-links/pages", daemons(make_telegram_page_route)},

        // Pages
        {"GET", "/", open(home_page)},
        {"GET", "/dashboard", for_visitor(g, dashboard_page)},
        {"GET", "/dashboard/courses", for_visitor(g, courses_part)},
        {"GET", "/dashboard/moves", for_visitor(g, change_stream)},
        {"POST", "/dashboard/check", for_visitor(g, check_form)},
        {"GET", "/finished/{course_id}", for_visitor(g, finish_page)},
        {"GET", "/me", for_visitor(g, me_page)},
        {"GET", "/assets/{file}", open(asset_route)},
        {"GET", "/school/{file}", open(school_file_route)},
        {"GET", "/openapi.yaml", open(api_description_route)},
        {"POST", "/language", open(language_route)},

        // What is asked most, and questions to a person
        {"GET", "/help", {for_anybody(g, help_page), by_strangers}},
        {"GET", "/help/ask", for_visitor(g, ask_page)},
        {"POST", "/help/ask", for_visitor(g, ask_form), a_text},
        {"GET", "/help/questions/{id}", for_visitor(g, own_question_page)},
        {"POST", "/help/questions/{id}", for_visitor(g, follow_up_form), a_text},
        {"GET", "/app/help", open(app_shell)},
        {"GET", "/app/help/ask", open(app_shell)},
        {"GET", "/app/help/questions/{id}", open(app_shell)},
        {"GET", "/app/parts/help", for_app(g, help_page)},
        {"GET", "/app/parts/help/ask", for_app(g, ask_page)},
        {"POST", "/app/help/ask", for_app(g, ask_form), a_text},
        {"GET", "/app/parts/help/questions/{id}", for_app(g, own_question_page)},
        {"POST", "/app/help/questions/{id}", for_app(g, follow_up_form), a_text},
        {"GET", "/admin/questions", for_staff(g, right::students, questions_page)},
        {"GET", "/admin/questions/{id}", for_staff(g, right::students, question_page)},
        {"POST", "/admin/questions/{id}", for_staff(g, right::students, answer_form), a_text},
        {"POST", "/admin/questions/{id}/faq", for_staff(g, right::students, question_to_faq_form)},
        {"GET", "/admin/faq", for_staff(g, right::course, faq_page)},
        {"POST", "/admin/faq", for_staff(g, right::course, faq_form), a_text},
        {"GET", "/v1/faq", tools(read, reach::own, right::course, faq_route)},
        {"POST", "/v1/faq", tools(courses, reach::own, right::course, add_faq_route), a_text},
        {"PATCH", "/v1/faq/{id}", tools(courses, reach::own, right::course, change_faq_route), a_text},
        {"DELETE", "/v1/faq/{id}", tools(courses, reach::own, right::course, remove_faq_route)},
        {"GET", "/v1/questions", tools(read, reach::own, right::students, questions_route)},
        {"GET", "/v1/questions/{id}", tools(read, reach::own, right::students, question_route)},
        {"POST", "/v1/questions/{id}/answers", tools(people, reach::own, right::students, answer_route),
            a_text},
        {"POST", "/v1/questions/{id}/close",
            tools(people, reach::own, right::students, close_question_route)},
        {"GET", "/v1/me/questions", for_person(g, own_questions_route)},
        {"POST", "/v1/me/questions", for_person(g, ask_route), a_text},
        {"POST", "/v1/chat-questions", daemons(ask_in_chat_route), a_text},

        // A lesson and its video
        {"GET", "/go/{course_id}/{lesson_id}", for_visitor(g, lesson_link_page)},
        {"GET", "/lessons/{id}", for_visitor(g, lesson_page)},
        {"POST", "/lessons/{id}/watch", for_visitor(g, watch_form)},
        {"GET", "/play/{secret_id}", open(play_route)},
        {"POST", "/play/{secret_id}", open(silent_player_route)},
        {"POST", "/play/{secret_id}/watched", open(watched_route)},
        {"GET", "/free/{course_id}/{lesson_id}", open(free_lesson_page)},
        {"GET", "/free/{course_id}/{lesson_id}/poster", open(free_poster_route)},
        {"GET", "/posters/{poster_id}", open(poster_route)},
        {"GET", "/covers/{cover_id}", open(cover_route)},

        // What people decide about themselves
        {"GET", "/profile", for_visitor(g, profile_page)},
        {"POST", "/profile", for_visitor(g, profile_form)},
        {"POST", "/profile/notices", for_visitor(g, notices_form)},
        {"GET", "/profile/way-in", for_visitor(g, lasting_way_page)},
        {"GET", "/profile/email", for_visitor(g, own_email_page)},
        {"POST", "/profile/email", for_visitor(g, own_email_form)},
        {"GET", "/profile/email/confirm", for_visitor(g, confirm_email_page)},
        {"POST", "/profile/email/confirm", for_visitor(g, confirm_email_form)},
        {"GET", "/profile/senders", for_visitor(g, blocked_senders_page)},
        {"POST", "/profile/senders", for_visitor(g, unblock_sender_form)},
        {"GET", "/block-sender", open(block_sender_page)},
        {"POST", "/block-sender", open(block_sender_form)},
        {"GET", "/profile/api-keys", for_visitor(g, api_keys_page)},
        {"POST", "/profile/api-keys", for_visitor(g, create_api_key_form)},
        {"POST", "/profile/api-keys/revoke", for_visitor(g, revoke_api_key_form)},
        {"GET", "/profile/data", for_visitor(g, own_data_route)},
        {"POST", "/profile/delete", for_visitor(g, delete_account_form)},

        // The admin area: authors and staff
        {"GET", "/admin", for_staff(g, right::member, today_page)},
        {"GET", "/admin/moves", for_staff(g, right::member, staff_moves)},
        {"GET", "/admin/students", for_staff(g, right::students, students_page)},
        {"POST", "/admin/students", for_staff(g, right::owner, create_student_form)},
        {"GET", "/admin/students/csv", for_staff(g, right::exports, students_csv)},
        {"GET", "/admin/students/import", for_staff(g, right::owner, import_page)},
        {"POST", "/admin/students/import", for_staff(g, right::owner, upload_form), a_table},
        {"GET", "/admin/students/imports/{id}", for_staff(g, right::owner, one_import_page)},
        {"POST", "/admin/students/imports/{id}", for_staff(g, right::owner, start_import_form)},
        {"POST", "/admin/students/imports/{id}/letters", for_staff(g, right::owner, import_letters_form)},
        {"GET", "/admin/students/imports/{id}/csv", for_staff(g, right::owner, import_csv)},
        {"GET", "/admin/students/{id}", for_staff(g, right::students, student_page)},
        {"POST", "/admin/students/{id}/lessons", for_staff(g, right::students, student_lessons_form), a_list},
        {"POST", "/admin/students/{id}/end", for_staff(g, right::students, student_end_form)},
        {"POST", "/admin/undo/{id}", for_staff(g, right::students, undo_form)},
        {"POST", "/admin/students/{id}/code", for_staff(g, right::owner, student_code_form)},
        {"POST", "/admin/students/{id}/account", for_staff(g, right::owner, student_account_form)},
        {"POST", "/admin/students/{id}/roles", for_staff(g, right::owner, student_roles_form)},
        {"POST", "/admin/students/{id}/stepik", for_staff(g, right::owner, find_on_stepik_form)},
        {"POST", "/admin/students/{id}/invitation", for_staff(g, right::owner, invite_to_bot_form)},
        {"POST", "/admin/students/{id}/sign-in-link", for_staff(g, right::sign_in_links, let_in_again_form)},
        {"POST", "/admin/students/{id}/sign-out", for_staff(g, right::owner, sign_person_out_form)},
        {"GET", "/admin/students/{id}/merge", for_staff(g, right::owner, merge_page)},
        {"POST", "/admin/students/{id}/merge", for_staff(g, right::owner, merge_form)},
        {"POST", "/admin/students/{id}/site", for_staff(g, right::students, site_as_student_page)},
        {"GET", "/admin/students/{id}/site/{course_id}/{lesson_id}",
            for_staff(g, right::students, lesson_as_student_page)},
        {"GET", "/admin/school", for_roles(g, {role::admin}, school_page)},
        {"POST", "/admin/school", for_roles(g, {role::admin}, school_form), a_table},
        {"GET", "/admin/trouble", for_staff(g, right::students, trouble_page)},
        {"GET", "/admin/trouble/failures", for_staff(g, right::students, failures_page)},
        {"POST", "/admin/trouble/failures", for_staff(g, right::students, retry_form)},
        {"POST", "/admin/trouble/audits", for_staff(g, right::students, audit_form)},
        {"POST", "/admin/trouble/writes", for_staff(g, right::owner, write_pause_form)},
        {"POST", "/admin/trouble/devices", for_staff(g, right::students, devices_form)},
        {"GET", "/admin/trouble/buyers", for_staff(g, right::owner, foreign_buyers_page)},
        {"POST", "/admin/trouble/buyers", for_staff(g, right::owner, foreign_buyers_form)},
        {"GET", "/admin/trouble/parked", for_staff(g, right::owner, dead_letters_page)},
        {"POST", "/admin/trouble/parked", for_staff(g, right::owner, dead_letters_form)},
        {"GET", "/admin/trouble/redrives/{redrive_id}", for_staff(g, right::owner, redrive_page)},

        // The Mini App: a shell inside Telegram, and the parts it shows
        {"GET", "/app", open(app_shell)},
        {"GET", "/app/lessons/{id}", open(app_shell)},
        {"GET", "/app/watch/{id}/{part}", open(app_shell)},
        {"GET", "/app/finished/{course_id}", open(app_shell)},
        {"GET", "/app/free/{course_id}/{lesson_id}", open(app_shell)},
        {"GET", "/app/profile", open(app_shell)},
        {"POST", "/app/session", open(app_session_route)},
        {"POST", "/app/session/end", for_app(g, app_sign_out_form)},
        {"GET", "/app/parts/dashboard", for_app(g, app_courses_part)},
        {"GET", "/app/parts/lessons/{id}", for_app(g, app_lesson_part)},
        {"GET", "/app/parts/finished/{course_id}", for_app(g, app_finish_part)},
        {"GET", "/app/parts/profile", for_app(g, app_profile_part)},
        {"GET", "/app/moves", for_app(g, change_stream)},
        {"POST", "/app/dashboard/check", for_app(g, app_check_form)},
        {"POST", "/app/lessons/{id}/watch", for_app(g, app_watch_form)},
        {"POST", "/app/profile", for_app(g, app_language_form)},
        {"POST", "/app/profile/notices", for_app(g, app_notices_form)},
        {"GET", "/app/play/{secret_id}", open(app_play_route)},
        {"POST", "/app/play/{secret_id}", open(silent_app_player_route)},
        {"POST", "/app/play/{secret_id}/watched", open(watched_route)},
        {"GET", "/app/posters/{poster_id}/{user_id}/{secret_proof}", open(app_poster_route)},
        // The admin area: watching
        {"GET", "/admin/grants", for_staff(g, right::students, live_grants_page)},
        {"GET", "/admin/grants/stream", for_staff(g, right::students, live_grants_stream)},
        {"GET", "/admin/numbers", for_staff(g, right::students, numbers_page)},
        {"GET", "/admin/numbers/csv", for_staff(g, right::students, numbers_csv)},
        {"GET", "/admin/numbers/students", for_staff(g, right::students, counted_students_page)},
        {"GET", "/admin/numbers/students/csv", for_staff(g, right::exports, counted_students_csv)},
        {"GET", "/admin/calendar", for_staff(g, right::students, calendar_page)},
        {"POST", "/admin/calendar", for_staff(g, right::students, calendar_link_form)},
        {"GET", "/admin/calendar/ics", for_staff(g, right::students, calendar_file)},
        {"GET", "/calendar/{secret_token}/ends.ics", open(subscribed_calendar_route)},
        {"GET", "/admin/audit-log", for_staff(g, right::owner, audit_log_page)},
        {"GET", "/admin/audit-log/csv", for_staff(g, right::owner, audit_log_csv)},
        // The admin area: a course, its media map and its rules
        {"GET", "/admin/courses", for_staff(g, right::member, admin_courses_page)},
        {"GET", "/admin/courses/connect", for_staff(g, right::owner, connect_page)},
        {"POST", "/admin/courses/connect", for_staff(g, right::owner, connect_form)},
        {"GET", "/admin/courses/{course_id}", for_staff(g, right::member, admin_course_page)},
        {"POST", "/admin/courses/{course_id}", for_staff(g, right::course, course_settings_form)},
        {"GET", "/admin/courses/{course_id}/left", for_staff(g, right::students, leavers_page)},
        {"POST", "/admin/courses/{course_id}/left", for_staff(g, right::students, close_leavers_form),
            a_table},
        {"POST", "/admin/courses/{course_id}/contact", for_staff(g, right::course, contact_form)},
        {"POST", "/admin/courses/{course_id}/first-steps", for_staff(g, right::owner, first_steps_form)},
        {"GET", "/admin/courses/{course_id}/probe", for_staff(g, right::owner, probe_page)},
        {"POST", "/admin/courses/{course_id}/probe", for_staff(g, right::owner, probe_form)},
        {"GET", "/admin/courses/{course_id}/links", for_staff(g, right::course, lesson_links_page)},
        {"GET", "/admin/courses/{course_id}/media", for_staff(g, right::course, media_page)},
        {"POST", "/admin/courses/{course_id}/media", for_staff(g, right::course, media_form), a_table},
        {"POST", "/admin/courses/{course_id}/media/lesson", for_staff(g, right::course, media_lesson_form),
            a_list},
        {"POST", "/admin/courses/{course_id}/media/codes", for_staff(g, right::course, media_codes_form)},
        {"GET", "/admin/courses/{course_id}/media/csv", for_staff(g, right::course, media_csv)},
        {"GET", "/admin/courses/{course_id}/media/choice", for_staff(g, right::course, media_choice_page)},
        {"POST", "/admin/courses/{course_id}/media/choice", for_staff(g, right::course, media_choice_form),
            a_list},
        {"GET", "/admin/courses/{course_id}/subscription", for_staff(g, right::course, subscription_page)},
        {"POST", "/admin/courses/{course_id}/subscription", for_staff(g, right::owner, subscription_form)},
        {"POST", "/admin/courses/{course_id}/subscription/type",
            for_staff(g, right::course, subscription_type_form)},
        {"POST", "/admin/courses/{course_id}/subscription/retry",
            for_staff(g, right::course, retry_move_form)},
        {"GET", "/admin/courses/{course_id}/free-lessons", for_staff(g, right::course, free_lessons_page)},
        {"POST", "/admin/courses/{course_id}/free-lessons",
            for_staff(g, right::free_access, free_lessons_form)},
        {"GET", "/admin/courses/{course_id}/rules", for_staff(g, right::course, rules_page)},
        {"POST", "/admin/courses/{course_id}/rules", for_staff(g, right::course, rule_form)},

        // The admin area: a course's team
        {"GET", "/admin/courses/{course_id}/team", for_staff(g, right::member, team_page)},
        {"POST", "/admin/courses/{course_id}/team/invitations", for_staff(g, right::owner, team_invite_form)},
        {"POST", "/admin/courses/{course_id}/team/invitations/{id}",
            for_staff(g, right::owner, team_decision_form)},
        {"POST", "/admin/courses/{course_id}/team/members/{id}",
            for_staff(g, right::owner, team_member_form)},
        {"POST", "/admin/courses/{course_id}/team/leave", for_staff(g, right::member, leave_team_form)},
        {"GET", "/invitation-to-team/{secret_code}", for_visitor(g, team_invitation_page)},
        {"POST", "/invitation-to-team/{secret_code}", for_visitor(g, accept_team_form)},

        // Signing in
        {"GET", "/login", open(login_page)},
        {"POST", "/login", guessed(login_form)},
        {"POST", "/login/email", guessed(email_letter_form)},
        {"GET", "/login/email", open(email_code_page)},
        {"POST", "/login/email/code", open(email_code_form)},
        {"GET", "/login/email/link", open(email_link_page)},
        {"POST", "/login/email/link", open(email_link_form)},
        {"GET", "/login/add", for_visitor(g, add_way_page)},
        {"POST", "/logout", for_halfway_visitor(g, logout_form)},
        {"GET", "/login/second-factor", for_halfway_visitor(g, factor_code_page)},
        {"POST", "/login/second-factor", for_halfway_visitor(g, factor_code_form)},
        {"GET", "/profile/second-factor", for_visitor(g, second_factor_page)},
        {"POST", "/profile/second-factor", for_visitor(g, turn_on_factor_form)},
        {"POST", "/profile/second-factor/codes", for_visitor(g, recovery_codes_form)},
        {"POST", "/profile/second-factor/off", for_visitor(g, turn_off_factor_form)},
        {"GET", "/profile/second-factor/bot", for_visitor(g, bots_commands_page)},
        {"POST", "/profile/second-factor/bot", for_visitor(g, open_bots_commands_form)},
        {"GET", "/login/again", for_visitor(g, sign_in_again_page)},
        {"POST", "/login/again", for_visitor(g, sign_in_again_form)},
        {"POST", "/login/again/letter", for_visitor(g, sign_in_again_letter_form)},
        {"GET", "/login/back", for_visitor(g, way_back_page)},
        {"GET", "/login/password", open(password_page)},
        {"POST", "/login/password", guessed(password_form)},
        {"GET", "/login/password/letter", open(password_letter_page)},
        {"POST", "/login/password/letter", guessed(password_letter_form)},
        {"GET", "/login/password/set", open(set_password_page)},
        {"POST", "/login/password/set", open(set_password_form)},
        {"GET", "/profile/password", for_visitor(g, own_password_page)},
        {"POST", "/profile/password", for_visitor(g, set_own_password_form)},
        {"POST", "/profile/password/letter", for_visitor(g, own_password_letter_form)},
        {"POST", "/profile/password/remove", for_visitor(g, remove_password_form)},
        {"POST", "/profile/sessions/end", for_visitor(g, end_session_form)},
        {"GET", "/profile/sessions/end-all", for_visitor(g, sign_out_everywhere_page)},
        {"POST", "/profile/sessions/end-all", for_visitor(g, end_all_sessions_form)},

        // Signing in through an identity provider, and by a link
        {"GET", "/login/google", open(start_provider_page)},
        {"GET", "/login/google/callback", open(provider_callback_page)},
        {"GET", "/login/telegram", open(start_provider_page)},
        {"GET", "/login/telegram/callback", open(provider_callback_page)},
        {"GET", "/login/telegram/widget", open(widget_page)},
        {"GET", "/login/stepik", open(start_provider_page)},
        {"GET", "/login/stepik/callback", open(provider_callback_page)},
        {"POST", "/login/stepik/account", open(start_anew_form)},
        {"GET", "/login/link", open(link_page)},
        {"POST", "/login/link", open(link_form)},
        {"GET", "/connect/stepik", for_visitor(g, connect_stepik_page)},
        {"GET", "/profile/identities", for_visitor(g, identities_page)},
        {"GET", "/profile/join", for_visitor(g, own_merge_page)},
        {"POST", "/profile/join", for_visitor(g, own_merge_form)},
        {"POST", "/profile/join/begin", for_visitor(g, begin_own_merge_form)},
        {"POST", "/profile/identities/{way}/link", for_visitor(g, link_identity_form)},
        {"POST", "/profile/identities/{way}/unlink", for_visitor(g, unlink_identity_form)},
        {"POST", "/profile/identities/telegram/bot", for_visitor(g, own_bot_link_form)},
        {"GET", "/profile/identities/telegram/confirm", for_visitor(g, confirm_telegram_page)},
        {"POST", "/profile/identities/telegram/confirm", for_visitor(g, confirm_telegram_form)},
        {"POST", "/v1/sign-in-links", admin(make_link_route)},

        // Open to anybody
        {"GET", "/healthz", {healthz, by_strangers}},
    };
    std::vector<http::route> out;
    for (const auto& [method, pattern, way, body_limit] : table)
        out.push_back({method, pattern, way.handler, body_limit > 0 ? body_limit : way.body_limit,
            way.deadline, admit_known(g)});
    for (const auto& added : enabled_integrations(g).routes)
        out.push_back(
            {added.method, added.pattern, added.handler, by_people, added.deadline, admit_known(g)});
    return out;
}

} // namespace coursegate::web_gateway
