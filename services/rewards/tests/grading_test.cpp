#include "domain/attempts/lessons_to_review.hpp"
#include "domain/attempts/question_draw_and_grading.hpp"
#include "domain/exams/typed_answer.hpp"

#include <catch2/catch.hpp>

#include <set>
#include <string>

using namespace coursegate::rewards;

TEST_CASE("each kind of question is graded as a teacher would")
{
    const question several{{}, question_kind::several, "", {{"a", true}, {"b", false}, {"c", true}}};
    CHECK(is_correct_answer(several, {{0, 2}}));
    for (const student_answer& wrong : {student_answer{}, student_answer{{0}}, student_answer{{0, 1, 2}}})
        CHECK_FALSE(is_correct_answer(several, wrong));

    const question text{{}, question_kind::text, "", {{"Зелёная ёлка", true}, {"C++", true}}};
    for (const auto* right : {"зеленая елка", " ЗЕЛЁНАЯ \u00a0ЕЛКА ", "c++"})
        CHECK(is_correct_answer(text, {{}, right}));
    for (const auto* wrong : {"", "зеленая", "C#", "C"})
        CHECK_FALSE(is_correct_answer(text, {{}, wrong}));

    const question number{{}, question_kind::number, "", {{"3.14", true, "0.01"}, {"-1000", true}}};
    for (const auto* right : {"3,14", "3.15", "3.13", "−1 000", "-1e3"})
        CHECK(is_correct_answer(number, {{}, right}));
    for (const auto* wrong : {"3.1500001", "3.1299", "-1000.0000001", "1000", "pi", "nan"})
        CHECK_FALSE(is_correct_answer(number, {{}, wrong}));

    for (int question_count = 1; question_count <= 60; ++question_count)
        for (int mark = 1; mark <= 100; ++mark) {
            const int needed = correct_answers_needed(mark, question_count);
            REQUIRE((percent_correct(needed, question_count) >= mark &&
                     percent_correct(needed - 1, question_count) < mark));
        }
}

TEST_CASE("spellings of one answer are equal, and different answers are not")
{
    using readings = std::vector<std::string>;
    CHECK(number_readings("10,000") == readings{"10", "10000"});
    CHECK(number_readings("-1.500") == readings{"-1.5", "-1500"});
    CHECK(number_readings("3.142") == readings{"3.142"});
    for (const auto* text : {"0,125", ".125", "+0.1250"})
        CHECK(number_readings(text) == readings{"0.125"});
    for (const auto* text : {"1,234.5", "1.234,5", "1\u202F234,5", "1’234.50"})
        CHECK(number_readings(text) == readings{"1234.5"});
    for (const auto* text : {"1 2 3", "1,2,3", "12 34", "7/2", "5%", "+-5", ".", "1e999", ""})
        CHECK(number_readings(text).empty());
    CHECK_FALSE(is_same_number("18446744073709551615", "18446744073709551616", ""));
    CHECK(is_same_text("“it’s”", "\"it's\"", /*is_case_sensitive=*/true));
    CHECK_FALSE(is_same_text("abc", "ABC", /*is_case_sensitive=*/true));
    CHECK_FALSE(is_same_text("Masse", "Maße", /*is_case_sensitive=*/false));
}

TEST_CASE("a draw has no question twice, and any question and option can come first")
{
    std::vector<question> all;
    for (const auto* text : {"1", "2", "3", "4"})
        all.push_back({{}, question_kind::one, text, {{"a", true}, {"b", false}}});
    std::set<std::string> firsts;
    for (int seed = 0; seed < 200; ++seed) {
        const auto drawn = pick_random_questions(all, 2, std::to_string(seed));
        REQUIRE((drawn.size() == 2 && drawn[0].text != drawn[1].text));
        REQUIRE(drawn[0].options[0].is_correct == (drawn[0].options[0].text == "a"));
        firsts.insert(drawn[0].text + drawn[0].options[0].text);
    }
    CHECK(firsts.size() == 8);
    all[0].order = option_order::latin;
    for (int seed = 0; seed < 20; ++seed)
        CHECK(labelled_option(pick_random_questions({all[0]}, 1, std::to_string(seed))[0], 1) == "B) b");
    CHECK(pick_random_questions(all, 9, "").size() == 4);
}

TEST_CASE("the lessons to review are the weakest, and never single out one question", "[review]")
{
    // A result is {lesson id, title, questions asked, questions missed}. Returns the titles of the chosen lessons.
    const auto review = [](const std::vector<lesson_result>& results) {
        std::string out;
        for (const auto& l : choose_lessons_to_review(results))
            out += l.title;
        return out;
    };
    CHECK(review({{1, "A", 2, 0}, {2, "B", 2, 1}}) == "B");
    CHECK(review({{1, "A", 4, 2}, {2, "B", 4, 1}, {3, "C", 4, 4}, {4, "D", 4, 3}}) == "ACD");
    CHECK(review({{1, "A", 1, 1}, {2, "B", 1, 0}, {3, "C", 2, 0}}) == "AB");
    CHECK(review({{1, "A", 1, 0}, {2, "B", 1, 1}, {3, "C", 2, 0}}) == "AB");
    CHECK(review({{1, "A", 2, 0}, {2, "B", 2, 0}, {3, "C", 1, 1}}) == "BC");
    CHECK(review({{1, "A", 2, 1}, {2, "B", 2, 1}, {3, "C", 2, 1}, {0, "none", 9, 9}}) == "ABC");
    CHECK(review({{0, "none", 5, 5}}).empty());
}
