// The dialogue that composes a broadcast: course, audience, text. A preview with the number of recipients
// follows, and only "send" sends it. Buttons "cast_…", question "cast.text".
#include "handlers/broadcasts/audience.hpp"
#include "handlers/broadcasts/messages.hpp"
#include "handlers/broadcasts/screens.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/course_titles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr int last_ones = 8;
// Telegram's apps cut what is longer than 4096 characters into several messages, mostly between paragraphs.
// So a text of about that length may be only the first part of a longer text.
constexpr std::size_t longest_text = 3000;

std::string lesson_title(const std::vector<courses::lesson>& all, std::int64_t id)
{
    const auto found =
        std::find_if(all.begin(), all.end(), [&](const courses::lesson& l) { return l.id == id; });
    return found == all.end() ? std::to_string(id) : found->name();
}

response ask_text(const turn& t, std::int64_t course_id, const audience& to)
{
    message m;
    m.html = t.voice.text(
        say("Now write the message, as plain text. You see how it looks before anybody gets it."));
    m.rows.push_back({press(t.voice.text(say("Never mind")), "staff_never")});
    auto out = response::in_place(t, std::move(m));
    nlohmann::json known;
    known["course"] = course_id;
    known["to"] = to_string(to);
    ask_next(out, t, "cast.text", known.dump());
    return out;
}

// "cast_to_<course>_<audience>"
async::task<response> ask_for_text(tools&, const turn& t, const callback_words& pressed)
{
    const auto course_id = pressed.number(2);
    const auto number = pressed.word(4);
    const auto to = audience_named(pressed.word(3) + (number.empty() ? "" : "_" + number));
    if (!to || !may_write(t, course_id))
        co_return no_right(t);
    co_return ask_text(t, course_id, *to);
}

async::task<std::optional<broadcast>> broadcast_of(tools& with, const turn& t, const callback_words& pressed)
{
    const auto id = pressed.id(2);
    if (!id)
        co_return std::nullopt;
    auto read = [&](db::transaction& tx) { return find_broadcast(tx, *id); };
    auto found = co_await with.db.read_once(read);
    if (found && !rights_in(t).sees(found->course_id))
        found.reset();
    co_return found;
}

// "cast_edit_<broadcast>": the old draft is abandoned unchanged.
async::task<response> ask_anew(tools& with, const turn& t, const callback_words& pressed)
{
    const auto b = co_await broadcast_of(with, t, pressed);
    if (!b || !may_write(t, b->course_id))
        co_return no_right(t);
    co_return ask_text(t, b->course_id, b->to);
}

// "cast_send_<broadcast>". A second press finds the broadcast under way and shows its progress.
async::task<response> send(tools& with, const turn& t, const callback_words& pressed)
{
    auto b = co_await broadcast_of(with, t, pressed);
    if (!b || !may_write(t, b->course_id) || b->written_by != t.known->user_id)
        co_return no_right(t);
    if (b->state != "draft")
        co_return response::in_place(t, progress_of(t.voice, *b));
    b->state = "confirmed";
    auto out = response::in_place(t, progress_of(t.voice, *b));
    out.writes.push_back(
        [b = *b, at = t.update.message_id](db::transaction& tx) { start_broadcast(tx, b, at); });
    co_return out;
}

// "cast_stop_<broadcast>"
async::task<response> stop_sending(tools& with, const turn& t, const callback_words& pressed)
{
    auto b = co_await broadcast_of(with, t, pressed);
    if (!b || !rights_in(t).changes(b->course_id)) // allowed in any bot: stopping is urgent
        co_return no_right(t);
    if (b->is_under_way())
        b->state = "stopping";
    auto out = response::in_place(t, progress_of(t.voice, *b));
    out.writes.push_back([b = *b, by = t.known->user_id](db::transaction& tx) { stop_broadcast(tx, b, by); });
    co_return out;
}

async::task<response> show_one(tools& with, const turn& t, const callback_words& pressed)
{
    const auto b = co_await broadcast_of(with, t, pressed);
    if (!b)
        co_return response::in_place(t, refused(t.voice, "not_found"));
    auto out = progress_of(t.voice, *b);
    if (b->is_under_way() && !rights_in(t).changes(b->course_id))
        out.rows = {{press(t.voice.text(say("Back")), "cast_list")}}; // instead of "stop"
    co_return response::in_place(t, std::move(out));
}

async::task<response> show_last(tools& with, const turn& t, const callback_words&)
{
    const auto rights = rights_in(t);
    auto read = [&](db::transaction& tx) { return last_broadcasts(tx, rights.seen_courses(), last_ones); };
    const auto all = co_await with.db.read_once(read);
    const auto& v = t.voice;
    message m;
    m.html = "<b>" + v.text(say("Last broadcasts")) + "</b>";
    if (all.empty())
        m.html += "\n" + v.text(say("Nobody has written to students yet."));
    for (const auto& b : all) {
        m.html +=
            "\n\n" + v.moment(b.created_at) + ", " + shown(b.author, 80) + "\n" + shown(b.course_title, 80) +
            ", " + audience_words(v, b.to) + ": " +
            v.text(say("{sent} of {all}"), {{"sent", v.number(b.sent)}, {"all", v.number(b.recipients)}}) +
            "\n<i>" + shown(b.text, 100) + "</i>";
        if (b.is_under_way())
            m.rows.push_back({press("📤 " + shortened(b.text, 40), "cast_show_" + in_button(b.id))});
    }
    m.rows.push_back({press(v.text(say("Back")), std::string(back_to_admin))});
    co_return response::in_place(t, std::move(m));
}

// Keyed by the word after "cast_".
constexpr std::array<std::pair<std::string_view, staff_screen>, 9> steps{{
    {"new", choose_course},
    {"passed", choose_lesson},
    {"unpassed", choose_lesson},
    {"to", ask_for_text},
    {"edit", ask_anew},
    {"send", send},
    {"stop", stop_sending},
    {"show", show_one},
    {"list", show_last},
}};

} // namespace

async::task<response> steer_broadcast(tools& with, const turn& t)
{
    if (auto no = not_for_staff(with, t, site::right::students))
        co_return response::in_place(t, std::move(*no));
    const callback_words pressed(t.update.data);
    const auto word = pressed.word(1);
    staff_screen step = show_today;
    for (const auto& [name, known] : steps)
        if (name == word)
            step = known;
    co_return co_await step(with, t, pressed);
}

// The same function builds the preview and the real message. The buttons come in a second message.
async::task<response> answer_broadcast(tools& with, const turn& t)
{
    if (auto no = not_for_staff(with, t, site::right::students))
        co_return response(std::move(*no));
    const auto known = nlohmann::json::parse(t.question->data);
    broadcast b;
    b.id = base::new_uuid();
    b.bot = t.bot.name;
    b.course_id = known.at("course").get<std::int64_t>();
    b.to = audience_named(known.at("to").get<std::string>()).value_or(audience{});
    b.text = t.update.text;
    b.written_by = t.known->user_id;
    b.chat_id = t.update.chat_id;
    if (!may_write(t, b.course_id)) {
        auto out = response(refused(t.voice, "forbidden"));
        end_question(out, t);
        co_return out;
    }
    struct facts
    {
        std::string course_title, lesson;
        int people = 0;
    };
    auto read = [&](db::transaction& tx) {
        facts out;
        out.course_title = site::title_in(site::course_titles(tx, std::vector{b.course_id}), b.course_id);
        out.people = count_audience(tx, b.bot, b.course_id, b.to);
        if (b.to.who == audience::kind::passed || b.to.who == audience::kind::unpassed)
            out.lesson = lesson_title(courses::structure_of(tx, b.course_id), b.to.number);
        return out;
    };
    const auto there = co_await with.db.snapshot(read);
    b.course_title = there.course_title;

    const auto& v = t.voice;
    if (shortened(b.text, longest_text) != b.text) {
        message m;
        m.html = v.plural(say("This is too long: {n} character is the most."),
            say("This is too long: {n} characters are the most."), longest_text);
        m.rows.push_back({press("✏️ " + v.text(say("Write it anew")),
                              "cast_to_" + std::to_string(b.course_id) + "_" + to_string(b.to)),
            press(v.text(say("Never mind")), "staff_never")});
        response out(std::move(m));
        end_question(out, t); // or the rest of a split text would be taken for the message
        co_return out;
    }
    message ask;
    ask.html =
        v.text(say("So it will look.")) + "\n" + shown(b.course_title, 120) + ", " +
        audience_words(v, b.to, there.lesson) + ".\n" +
        (there.people == 0 ? v.text(say("At the moment nobody would get it."))
                           : v.plural(say("{n} person gets it."), say("{n} people get it."), there.people));
    if (there.people > 0)
        ask.rows.push_back({press("📣 " + v.text(say("Send")), "cast_send_" + in_button(b.id))});
    ask.rows.push_back({press("✏️ " + v.text(say("Write it anew")), "cast_edit_" + in_button(b.id)),
        press(v.text(say("Never mind")), "staff_never")});
    response out(as_sent(b.course_title, b.text));
    out.replies.push_back({std::move(ask)});
    out.writes.push_back([b](db::transaction& tx) { draft_broadcast(tx, b); });
    end_question(out, t);
    co_return out;
}

} // namespace coursegate::telegram_bot
