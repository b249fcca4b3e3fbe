// Placeholders and the rules for texts, on hostile and honest drafts. The drafts are in drafts.txt.
#include "domain/facts/placeholder_rendering.hpp"
#include "domain/facts/templates.hpp"
#include "domain/facts/text_validation.hpp"

#include "coursegate/input/unicode_properties.hpp"

#include <catch2/catch.hpp>

#include <chrono>
#include <fstream>
#include <string>
#include <vector>

using namespace coursegate;
using namespace coursegate::publisher;

namespace {

post_facts sample_facts(subject_type kind)
{
    post_facts facts;
    facts.kind = kind;
    facts.title = "<b>{{price}}</b> & **C**";
    facts.course = "Go";
    facts.prices = {{150000, base::currency::rub}};
    if (kind == subject_type::show) {
        facts.starts_at = base::time_point(std::chrono::seconds(1'909'090'800)); // 2030-06-30 23:00 UTC
        facts.time_zone = "Europe/Kyiv";
    }
    return facts;
}

// The sentence, and the same with each disguise of its word in [brackets].
std::vector<std::string> obfuscated_variants(const std::string& sentence)
{
    const auto from = sentence.find('['), to = sentence.find(']');
    if (from == sentence.npos)
        return {sentence};
    const auto word = input::to_code_points(sentence.substr(from + 1, to - from - 1));
    std::vector<std::u32string> spellings{word, word + word.back() + word.back(), U"", U""};
    for (const auto letter : word) {
        const std::u32string_view twins = U"aаeеoоcсpрyуxхiі";
        spellings[2] += input::upper_case(letter);
        spellings[3] += twins.find(letter) == twins.npos ? letter : twins[twins.find(letter) ^ 1U];
    }
    for (const auto* between : {U" ", U".", U"-", U"\u200B", U"\u00AD", U"\u0301", U"\u3164", U"🔥", U"\n"}) {
        spellings.emplace_back();
        for (const auto c : word)
            (spellings.back() += c) += between;
    }
    spellings.push_back(word.substr(0, 2) + U"**" + word.substr(2) + U"**");
    std::vector<std::string> out;
    for (const auto& spelling : spellings)
        out.push_back(sentence.substr(0, from) + input::to_utf8(spelling) + sentence.substr(to + 1));
    return out;
}

} // namespace

TEST_CASE("no hostile draft passes the rules, and honest drafts do")
{
    std::ifstream file("services/publisher/tests/drafts.txt");
    int hostile = 0;
    for (std::string verdict, sentence; file >> verdict && std::getline(file, sentence);)
        for (const auto& draft : verdict == "#" ? std::vector<std::string>() : obfuscated_variants(sentence))
        {
            const auto text = "{{title}}\n" + draft + "\n{{link}}";
            const auto errors = validate_model_text(text, sample_facts(subject_type::product));
            INFO(verdict << draft << (errors.empty() ? "" : ", found: " + errors[0].found));
            CHECK(errors.empty() == (verdict == "pass"));
            hostile += verdict == "fault" ? 1 : 0;
        }
    CHECK(hostile >= 500);
}

TEST_CASE("values are never read as placeholders or markup, and lines without a value are left out")
{
    auto facts = sample_facts(subject_type::show);
    CHECK(
        render_post_text("**{{title}}**\n\n{{venue}}\n\n*{{date}}, {{time}}* a_b_c **x _y** z_", facts, "uk",
            "", "Реклама", "!")
            .html ==
        "!\n\n<b>&lt;b&gt;{{price}}&lt;/b&gt; &amp; **C**</b>\n\n<i>1 липня 2030, 02:00 (Київ, UTC+3)</i> a_b_c "
        "<b>x _y</b> z_\n\nРеклама");
    facts.seats_left = 22;
    CHECK(render_post_text("{{seats_left}}. Да, {{seats_left}}", facts, "ru", "").plain ==
          "Осталось 22 места. Да, осталось 22 места");
}

TEST_CASE("a text that the rules accept fits into a message, whatever grows later")
{
    auto facts = sample_facts(subject_type::product);
    std::string text = "{{link}}\n";
    while (validate_model_text(text + "Ёж {{title}}\n", facts).empty())
        text += "Ёж {{title}}\n";
    CHECK(validate_model_text(text + "Ёж {{title}}\n", facts).at(0).rule == text_rule::too_long);
    const std::string long_line(1000, 'x');
    CHECK_FALSE(render_post_text(text, facts, "ru", "link", long_line, long_line).is_truncated);
    facts.title = long_line;
    const auto rendered = render_post_text(text, facts, "ru", "link", long_line, long_line);
    CHECK((rendered.is_truncated && rendered.length <= max_message_length && rendered.plain.ends_with("x…")));
}

TEST_CASE("an announcement includes the subject's description, which is never read for placeholders")
{
    auto facts = sample_facts(GENERATE(subject_type::product, subject_type::course, subject_type::show));
    const auto text = templates_for(facts.kind, GENERATE("en", "ru", "uk")).at(0).text;
    const auto html = [&] { return render_post_text(text, facts, "en", "link").html; };
    CHECK_THAT(html(), !Catch::Contains("\n\n\n"));
    facts.description = "We write **a game**.\n\nOnly {{price}} <i>\n\n" + std::string(800, 'x');
    CHECK_THAT(html(), Catch::Contains("\n\nWe write <b>a game</b>.\n\nOnly {{price}} &lt;i&gt;\n\n"));
    CHECK_THAT(html(), !Catch::Contains("xxx"));
    facts.description = std::string(800, 'x');
    CHECK_THAT(html(), Catch::Contains(std::string(699, 'x') + "…\n\n"));
}

TEST_CASE("each template passes the strict rules")
{
    for (const auto kind :
        {subject_type::product, subject_type::course, subject_type::show, subject_type::lesson})
        for (const auto locale : texts::languages) {
            CHECK(templates_for(kind, locale).size() == 3);
            for (const auto& t : templates_for(kind, locale))
                for (const auto& error : validate_model_text(t.text, sample_facts(kind)))
                    FAIL_CHECK(error.found << " in " << t.text);
        }
}

TEST_CASE("an author is warned only of a price or a date that contradicts the facts")
{
    const auto show_facts = sample_facts(subject_type::show); // 1,500 ₽, on Monday 1 July at 02:00 in Kyiv
    const auto flagged = [&](const std::string& text, int hours_before = 1) {
        const auto validation =
            validate_author_text(text, show_facts, *show_facts.starts_at - std::chrono::hours(hours_before));
        std::string out;
        for (const auto& error : validation.errors)
            out += base::name_of(error.rule);
        for (const auto& warning : validation.warnings)
            out += warning.found;
        return out;
    };
    for (const auto* text :
        {"Уже сегодня вебинар по Python 3.12! За один час. Вопросы: @vera_py https://a.test",
            "1 500 ₽, 1,500 RUB, 1500р", "В понедельник, 1 июля (01.07.2030), 2:00–3:30",
            "`echo $1 {{user}}`", "Feel free to ask", "[Join]({{link}})"})
        CHECK(flagged(text) == "");
    for (const std::string text : {"990 ₽", "1 990 рублей", "$15", "бесплатный", "завтра", "2 июля", "June 1",
             "30.06", "2030-06-30", "19:00"})
        CHECK(flagged("Вебинар: " + text + ".") == text);
    CHECK(flagged("У п’ятницю") == "п’ятницю");
    CHECK(flagged("Сегодня", 3) == "Сегодня");
    CHECK(flagged("Запись будет завтра", -1) == "");
    CHECK(flagged("{{prise}}") == "unknown_slot");
    CHECK(flagged("{{seats_left}}") == "empty");
}

TEST_CASE("a model can hide no fact in markup")
{
    for (const std::string text :
        {"[here](https://rival.example)", "`990`", "990. a", "```free\na\n```", "&#57;"})
        CHECK_FALSE(validate_model_text("{{title}} {{link}}\n\n" + text, sample_facts(subject_type::product))
                .empty());
    CHECK(render_post_text("[Join]({{link}})", sample_facts(subject_type::product), "en", "https://a.test")
              .html == "<a href=\"https://a.test\">Join</a>");
}
