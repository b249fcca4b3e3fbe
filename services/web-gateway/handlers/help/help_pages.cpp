#include "handlers/help/help_pages.hpp"

#include "handlers/help/help_template_data.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr int faq_on_help_page = 100;

bool is_mini_app_request(const http::request& request)
{
    return request.path.starts_with("/app/");
}

reader help_reader(const http::request& request, const visitor& viewer)
{
    return viewer.is_authenticated() ? reader_of(viewer) : reader_of(request);
}

http::response render_help(gateway& app, const http::request& request, const visitor& viewer,
    std::string_view page, const nlohmann::json& data, int status = 200)
{
    if (is_mini_app_request(request))
        return http::response::html(status, app.pages.render_content(page, data, reader_of(viewer)).body);
    return app.pages.render(page, data, help_reader(request, viewer), status);
}

// The submitted form, which is shown again if it has an error.
struct question_input
{
    std::string text{};
    std::optional<std::int64_t> course{}; // 0: the school
    std::optional<std::int64_t> lesson{}, homework{};
    std::string error{};
};

http::response render_question_form(gateway& app, const http::request& request, const visitor& viewer,
    std::string_view page, nlohmann::json data, const question_input& entered)
{
    data["text"] = entered.text;
    data["error"] = entered.error;
    data["nonce"] = base::to_string(base::new_uuid());
    return render_help(app, request, viewer, page, data, entered.error.empty() ? 200 : 422);
}

async::task<http::response> render_ask_page(
    gateway& app, const http::request& request, const visitor& viewer, const question_input& entered)
{
    query_reader query(request);
    // The Mini App sends a form without the query of its URL.
    const auto course_id = entered.lesson || entered.homework ? entered.course : query.id("course");
    const auto lesson_id = entered.lesson ? entered.lesson : query.id("lesson");
    const auto homework = entered.homework ? entered.homework : query.id("homework");
    std::optional<std::string> lesson_title;
    const auto courses = co_await app.db.snapshot([&](db::transaction& tx) {
        if (lesson_id)
            lesson_title = find_own_lesson_title(tx, viewer.user_id, course_id, *lesson_id);
        return list_question_courses(tx, viewer.user_id, course_id);
    });
    nlohmann::json data{{"must_choose_course", courses.size() > 1}, {"to_school", entered.course == 0}};
    for (const auto& c : courses)
        data["courses"].push_back(
            {{"id", c.course_id}, {"title", c.title}, {"chosen", entered.course == c.course_id}});
    if (lesson_title)
        data.update({{"lesson_id", *lesson_id}, {"lesson", *lesson_title}, {"course_id", *course_id}});
    if (homework)
        data["homework_number"] = *homework;
    data["has_subject"] = lesson_title || homework;
    data["action"] = course_id ? "/help/ask?course=" + std::to_string(*course_id) : "/help/ask";
    co_return render_question_form(app, request, viewer, "ask_question", std::move(data), entered);
}

async::task<http::response> render_own_question(
    gateway& app, const http::request& request, const visitor& viewer, const question_input& entered)
{
    const auto id = path_uuid(request, "id");
    const auto q = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_own_question(tx, viewer.user_id, id); });
    auto data = conversation_data(page_translator(app.pages, viewer), q);
    data["asker"] = app.pages.text(viewer.language, msg("You"));
    co_return render_question_form(app, request, viewer, "own_question", std::move(data), entered);
}

// Stores the message, and returns a redirect to the conversation. If the form is rejected, `entered.error` says why,
// and the caller ignores the response. A form that is sent twice is stored once.
async::task<http::response> send_question(gateway& app, const http::request& request, const visitor& viewer,
    std::optional<base::uuid> continued_question, question_input& entered)
{
    auto submitted = submitted_form(request, form::signed_in_limits);
    entered.text = submitted.text("text");
    if (const auto course = submitted.text_if_sent("course"))
        entered.course = validate_number(*course, "course", 0, INT64_MAX);
    if (submitted.text_if_sent("lesson"))
        entered.lesson = submitted.id("lesson");
    if (submitted.text_if_sent("homework"))
        entered.homework = submitted.id("homework");
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    submitted.reject_unread_fields();
    const new_question params{viewer.user_id, continued_question,
        entered.course == 0 ? std::nullopt : entered.course, "", entered.text, entered.lesson,
        entered.homework};
    std::string id;
    entered.error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            const auto ask = [&] { return stored_response{201, base::to_string(ask_question(tx, params))}; };
            id = run_idempotent(tx, app.keys, idempotency, ask).body;
        }));
    // The app's script follows no redirect: it shows the page that Location names.
    auto out = http::response::redirect("/help/questions/" + id);
    if (is_mini_app_request(request))
        out.status = 204;
    co_return out;
}

} // namespace

async::task<http::response> help_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto course_id = query_reader(request).id("course");
    std::vector<question_thread> own_questions;
    auto data = co_await app.db.snapshot([&](db::transaction& tx) {
        if (viewer.is_authenticated())
            own_questions = find_questions(tx, {.asker = viewer.user_id});
        return faq_data(tx, list_question_courses(tx, viewer.user_id, course_id), faq_on_help_page);
    });
    const page_translator tr(app.pages, help_reader(request, viewer));
    for (const auto& q : own_questions)
        data["own"].push_back(conversation_data(tr, q));
    data["has_stepik_sign_in"] = app.urls.has_stepik_sign_in;
    data["has_own"] = !own_questions.empty();
    data["query"] = course_id ? "?course=" + std::to_string(*course_id) : "";
    data["here"] = "/help";
    co_return render_help(app, request, viewer, "help", data);
}

async::task<http::response> ask_page(gateway& app, http::request& request, const visitor& viewer)
{
    const question_input empty_form;
    co_return co_await render_ask_page(app, request, viewer, empty_form);
}

async::task<http::response> ask_form(gateway& app, http::request& request, const visitor& viewer)
{
    question_input entered;
    auto sent = co_await send_question(app, request, viewer, std::nullopt, entered);
    if (entered.error.empty())
        co_return sent;
    co_return co_await render_ask_page(app, request, viewer, entered);
}

async::task<http::response> own_question_page(gateway& app, http::request& request, const visitor& viewer)
{
    const question_input empty_form;
    co_return co_await render_own_question(app, request, viewer, empty_form);
}

async::task<http::response> follow_up_form(gateway& app, http::request& request, const visitor& viewer)
{
    question_input entered;
    auto sent = co_await send_question(app, request, viewer, path_uuid(request, "id"), entered);
    if (entered.error.empty())
        co_return sent;
    co_return co_await render_own_question(app, request, viewer, entered);
}

} // namespace coursegate::web_gateway
