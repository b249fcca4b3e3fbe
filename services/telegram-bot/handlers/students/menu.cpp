#include "handlers/students/menu.hpp"

#include "domain/callback_data.hpp"
#include "domain/pagination.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/next_step.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/storefront.hpp"
#include "handlers/students/tabs.hpp"

#include <algorithm>
#include <iterator>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

std::string icon_legend(const update_context& update)
{
    return "<i>" +
           translate_html(update.tr, msg("✅ passed and unlocked · 🔓 unlocked · ⏳ unlocking · 🔒 locked")) +
           "</i>";
}

// "Basics · 3/5"; without tasks, or for an unlinked user, the title alone.
std::string title_with_progress(
    const std::string& title, const courses::progress_count& progress, bool is_own)
{
    const auto name = truncate_text(title, 45);
    if (!is_own || progress.passable == 0)
        return name;
    const auto progress_text = std::to_string(progress.passed) + "/" + std::to_string(progress.passable);
    return (progress.passed == progress.passable ? "✅ " : "") + name + " · " + progress_text;
}

// For a finished course: its certificate or what that waits for.
void add_completion_section(
    message& out, const bot_context& ctx, const update_context& update, const outline& outline)
{
    out.html += "\n\n🎉 <b>" + translate_html(update.tr, msg("Course completed!")) + "</b>";
    if (const auto& certificate = outline.certificate) {
        out.html += "\n" + escape_html(certificate->sentence);
        if (!ctx.site.empty())
            out.rows.push_back({site_page_button(
                ctx, certificate->path, "🎓 " + certificate->action, update.update.is_group)});
    }
}

// With several courses, a long module shows its page buttons at once, so that any lesson is three taps from
// the start.
button_rows module_button_rows(const outline& outline, const outlined_module& course_module,
    const std::optional<lesson_card>& next, bool is_own, bool has_other_courses)
{
    button_rows rows;
    const auto data = [&](std::int64_t page) {
        return make_callback_data("sec", {outline.course_id, course_module.id, page});
    };
    const auto lessons = course_module.lessons.size();
    // The page with the next lesson, else the first.
    const auto first = next && next->module_id == course_module.id ? page_containing(next->position) : 1;
    rows.push_back({callback_button(
        title_with_progress(course_module.title, course_module.progress, is_own), data(first))});
    if (!has_other_courses || lessons <= lessons_per_page)
        return rows;
    auto& pages = rows.emplace_back();
    for (std::size_t from = 0; from < lessons && pages.size() < 8; from += lessons_per_page)
        pages.push_back(callback_button(
            std::to_string(from + 1) + "–" + std::to_string(std::min(lessons, from + lessons_per_page)),
            data(page_containing(from))));
    return rows;
}

// The student's progress, and the access expiry where relevant.
std::string course_progress_text(const update_context& update, const outline& outline)
{
    return "\n" + escape_html(outline.progress.summary(update.tr)) +
           (outline.stepik_benefit.empty() ? "" : "\n" + escape_html(outline.stepik_benefit)) +
           (outline.expiry_text.empty() ? "" : "\n⏳ " + escape_html(outline.expiry_text));
}

// The course, how far the student is in it, and what comes next.
message course_header(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const outline& outline, const std::string& greeting, bool shows_next)
{
    message out;
    out.html = greeting + "📚 " + bold_title_html(outline.title);
    if (outline.modules.empty())
        out.html +=
            "\n\n" +
            translate_html(update.tr,
                msg("Lessons are still syncing from Stepik. This takes a minute or two after a course is "
                    "connected."));
    else if (visible.is_own)
        out.html += course_progress_text(update, outline);
    if (shows_next && visible.is_own && outline.progress.is_complete())
        add_completion_section(out, ctx, update, outline);
    if (shows_next)
        add_next_step(out, ctx, update.tr,
            find_next_step(update.tr, visible.view, {visible.find_course(update.bot, outline.course_id)}),
            update.update.is_group);
    return out;
}

std::vector<button> refresh_button_row(const update_context& update, const outline& outline)
{
    return {callback_button(
        "🔄 " + update.tr.text(msg("Refresh progress")), make_callback_data("check", {outline.course_id}))};
}

// The home screen of a student with one course: the modules are one tap away.
message home_message(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const outline& outline, const std::string& greeting)
{
    auto out = course_header(ctx, update, visible, outline, greeting, /*shows_next=*/true);
    out.rows.push_back({callback_button(
        "📂 " + update.tr.text(msg("All modules")), make_callback_data("back", {outline.course_id, 1}))});
    if (visible.can_refresh_progress())
        out.rows.push_back(refresh_button_row(update, outline));
    return out;
}

message modules_message(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const courses::student_course& course, std::int64_t page, const std::string& greeting = {})
{
    const auto outline = build_outline(update.tr, visible.view, course);
    const bool has_other_courses = visible.courses_of(update.bot).size() > 1;
    const bool has_home = visible.is_own && !has_other_courses;
    if (has_home && (page == 0 || outline.modules.empty()))
        return home_message(ctx, update, visible, outline, greeting);
    auto out = course_header(ctx, update, visible, outline, greeting, /*shows_next=*/!has_home);
    const auto next = find_next_step(update.tr, visible.view, {&course});
    std::vector<button_rows> modules;
    for (const auto& m : outline.modules)
        modules.push_back(module_button_rows(outline, m, next.lesson, visible.is_own, has_other_courses));
    const auto current_page = paginate(modules, page);
    for (auto i = current_page.from; i < current_page.to; ++i)
        std::move(modules[i].begin(), modules[i].end(), std::back_inserter(out.rows));
    if (auto pages = page_buttons(
            current_page, [&](std::int64_t n) { return make_callback_data("back", {outline.course_id, n}); });
        !pages.empty())
        out.rows.push_back(std::move(pages));
    if (!has_home && visible.can_refresh_progress())
        out.rows.push_back(refresh_button_row(update, outline));
    if (has_home || has_other_courses)
        out.rows.push_back({home_button(update)});
    return out;
}

message courses_message(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const std::vector<const courses::student_course*>& bot_courses, std::int64_t page,
    const std::string& greeting)
{
    const auto current_page = paginate(bot_courses.size(), page);
    message out;
    out.html = greeting + "📚 <b>" +
               translate_html(update.tr, visible.is_own ? msg("My courses") : msg("Courses")) + "</b>";
    add_next_step(
        out, ctx, update.tr, find_next_step(update.tr, visible.view, bot_courses), update.update.is_group);
    for (auto i = current_page.from; i < current_page.to; ++i) {
        auto outline = build_outline(update.tr, visible.view, *bot_courses[i]);
        if (visible.is_own)
            out.html += "\n\n" + bold_title_html(outline.title) + course_progress_text(update, outline);
        out.rows.push_back(
            {callback_button(title_with_progress(outline.title, outline.progress, visible.is_own),
                make_callback_data("back", {outline.course_id}))});
    }
    if (auto pages =
            page_buttons(current_page, [](std::int64_t n) { return make_callback_data("courses", {n}); });
        !pages.empty())
        out.rows.push_back(std::move(pages));
    return out;
}

message menu_page(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    std::int64_t page, const std::string& hello)
{
    const auto bot_courses = visible.courses_of(update.bot);
    const auto highlights = now_and_next_message(ctx, update, visible.home_items);
    const auto greeting = hello + (highlights.html.empty() && visible.no_courses_explanation
                                          ? escape_html(visible.no_courses_explanation->sentence) + "\n\n"
                                          : highlights.html);
    message out;
    if (bot_courses.empty() && !update.account) {
        out.html = translate_html(update.tr, msg("Link your account to see your lessons and videos here."));
        out.rows.push_back({callback_button(update.tr.text(msg("Sign in")), "link")});
    }
    else if (bot_courses.empty())
        out.html = greeting.substr(0, greeting.find_last_not_of('\n') + 1);
    else
        out = bot_courses.size() == 1
                  ? modules_message(ctx, update, visible, *bot_courses.front(), 0, greeting)
                  : courses_message(ctx, update, visible, bot_courses, page, greeting);
    if (visible.no_courses_explanation &&
        highlights.html.empty()) // a ticket holder may never have heard of Stepik
        out.rows.insert(out.rows.begin(),
            std::vector{visible.no_courses_explanation->link == courses::connect_stepik_path
                            ? connect_stepik_button(update)
                            : callback_button("🔄 " + update.tr.text(msg("Refresh progress")), "check")});
    else if (visible.must_connect && !ctx.site.empty())
        out.rows.push_back({connect_stepik_button(update)});
    // As on the site, only what is urgent comes before the lesson.
    const bool is_lesson_first = !highlights.rows.empty() &&
                                 !courses::now_and_next(update.tr, visible.home_items).front().is_urgent &&
                                 find_next_step(update.tr, visible.view, bot_courses).action.is_studying();
    out.rows.insert(
        out.rows.begin() + (is_lesson_first ? 1 : 0), highlights.rows.begin(), highlights.rows.end());
    add_tabs(out, ctx, update, "home");
    return out;
}

message module_message(const update_context& update, const visible_courses& visible, const outline& outline,
    const outlined_module& course_module, std::int64_t page)
{
    const auto current_page = paginate(course_module.lessons.size(), page, lessons_per_page);
    message out;
    out.html = "📂 " + bold_title_html(course_module.title) + "\n" + title_html(outline.title);
    if (visible.is_own)
        out.html +=
            "\n" + escape_html(course_module.progress.summary(update.tr)) + "\n\n" + icon_legend(update);
    for (auto i = current_page.from; i < current_page.to; ++i) {
        const auto& lesson = course_module.lessons[i];
        const auto sign = visible.is_own ? std::string(lesson_icon(lesson)) + " " : std::string();
        out.rows.push_back({callback_button(
            sign + lesson.title, make_callback_data("lesson", {outline.course_id, lesson.id}))});
    }
    if (auto pages = page_buttons(current_page,
            [&](std::int64_t n) {
                return make_callback_data("sec", {outline.course_id, course_module.id, n});
            });
        !pages.empty())
        out.rows.push_back(std::move(pages));
    out.rows.push_back(
        {callback_button("← " + outline.title, make_callback_data("back", {outline.course_id, 1}))});
    return out;
}

} // namespace

message course_removed_message(const update_context& update)
{
    message out;
    out.html = translate_html(update.tr, msg("This course is no longer available."));
    out.rows.push_back({home_button(update)});
    return out;
}

button connect_stepik_button(const update_context& update, std::int64_t lesson_id)
{
    return callback_button(
        "🔗 " + update.tr.text(update.account ? msg("Connect Stepik") : msg("Sign in with Stepik")),
        make_callback_data("link_stepik", {lesson_id}));
}

button home_button(const update_context& update)
{
    return callback_button("← " + update.tr.text(msg("Home")), "courses");
}

message main_menu(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const std::string& greeting)
{
    return menu_page(ctx, update, visible, 1, greeting);
}

async::task<response> show_courses(bot_context& ctx, const update_context& update)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    auto menu = menu_page(ctx, update, visible, callback_args(update.update.data).number_at(1), {});
    co_await add_offers(ctx, update, visible, menu);
    co_return response::edit_or_send(update, std::move(menu));
}

async::task<response> show_modules(bot_context& ctx, const update_context& update)
{
    const callback_args args(update.update.data);
    const auto course_id = args.number_at(1);
    const auto visible = co_await find_visible_courses(ctx, update, course_id);
    const auto* course = visible.find_course(update.bot, course_id);
    if (course == nullptr)
        co_return response::edit_or_send(update, course_removed_message(update));
    auto menu = modules_message(ctx, update, visible, *course, args.number_at(2));
    co_await add_offers(ctx, update, visible, menu, course_id);
    co_return response::edit_or_send(update, std::move(menu));
}

async::task<response> show_module(bot_context& ctx, const update_context& update)
{
    const callback_args args(update.update.data);
    const auto course_id = args.number_at(1);
    const auto visible = co_await find_visible_courses(ctx, update, course_id);
    const auto* course = visible.find_course(update.bot, course_id);
    if (course == nullptr)
        co_return response::edit_or_send(update, course_removed_message(update));
    const auto outline = build_outline(update.tr, visible.view, *course);
    if (const auto* m = outline.find_module(args.number_at(2)))
        co_return response::edit_or_send(
            update, module_message(update, visible, outline, *m, args.number_at(3)));
    const auto note = translate_html(update.tr,
                          msg("This module is no longer in the course. Here are the current modules:")) +
                      "\n\n";
    co_return response::edit_or_send(update, modules_message(ctx, update, visible, *course, 1, note));
}

} // namespace coursegate::telegram_bot
