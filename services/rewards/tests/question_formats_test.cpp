#include "domain/exams/question_import.hpp"
#include "domain/exams/question_quality.hpp"
#include "storage/exams/stepik_step_parser.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::rewards;

namespace {

// "<kind> <text> =right ~wrong @<option order>"; for a rejected question, "<line>! <first 20 bytes of the reason>".
std::string format_draft_summary(const question_draft& draft)
{
    if (!draft.error.empty())
        return std::to_string(draft.line) + "! " + draft.error.text.substr(0, 20); // bytes
    auto out = std::string(base::name_of(draft.parsed.kind)) + " " + draft.parsed.text;
    for (const auto& o : draft.parsed.options)
        out += (o.is_correct ? " =" : " ~") + o.text + (o.tolerance.empty() ? "" : "±" + o.tolerance);
    if (draft.parsed.order != option_order::shuffled)
        out += " @" + std::string(base::name_of(draft.parsed.order));
    return out + (draft.parsed.is_case_sensitive ? " @case" : "");
}

std::string format_draft_summary(std::string_view text)
{
    const auto found = parse_questions(text);
    if (!found.value)
        return found.error.text;
    std::string out(base::name_of(found.value->format));
    for (const auto& d : found.value->drafts)
        out += " | " + format_draft_summary(d);
    return out;
}

using examples = std::initializer_list<std::pair<const char*, const char*>>;

} // namespace

TEST_CASE("pasted questions are read in whatever format they have")
{
    for (const auto& [text, expected] :
        examples{
            // GIFT
            {"// c\r\n$CATEGORY: a/b\r\n\r\n::n::Q?{=a#yes ~b#no ####all}\r\n\r\nR{T}\n\nS{FALSE#no}",
                "gift | one Q? =a ~b | one R =True ~False | one S ~True =False"},
            {"Q {\n~%50%a\n\n~%50%b\n~%-100%c\n}\n\nR{=a ~%50%b}", "gift | several Q =a =b ~c | one R =a ~b"},
            {R"(a \= \{1\}\: {=x\~ ~\#y} b\nc)", "gift | one a = {1}: _____ b\nc =x~ ~#y"},
            {"[html]<p>a&lt;b</p>{=<b>x</b> ~y}\n\n[markdown]Q{=two =2 =%50%too}",
                "gift | one a<b =x ~y | text Q =two =2"},
            {"P{#3.14:0.01}\n\nQ{#1..2}\n\nR{#\n=1822:0\n=%50%1822:2}",
                "gift | number P =3.14±0.01 | number Q =1.5±0.5 | number R =1822"},
            {"E{}\n\nM{=a -> 1 =b -> 2}\n\nD\n\nU{=a ~b\n\nN{~a ~b}\n\nA{T} B{F}\n\nW{T}\nX{#y}",
                "gift | 1! Essay questions are  | 3! Matching questions a | 5! The answers in curly"
                " | 7! The closing brace is | 9! No option is marked  | 11! There is more than o"
                " | one W =True ~False | 14! “{answer}” is no"},
            // Lines
            {"Q?\nA. x\nB. y\nANSWER: B\nR?\nA) x\nB) y\nANSWER: A", "lines | one Q? ~x =y | one R? =x ~y"},
            {"Тест\n\n1.\tЧто?\nа)\tраз\nб)\tдва\nв)\tтри\nОтвет: Б\n\nВопрос 2: Кто?\nА) я\nБ) ты\nВ) он\n"
             "Правильные ответы — А и В\nПояснение: так\nи так",
                "lines | 1! This text is not fol | one Что? ~раз =два ~три | several Кто? =я ~ты =он"},
            {"1) Q\n*a) x\nb) y\n2) R\na) C++\nb) z +\n3) S\na) x ✅\nb) y (верно)\n\nT\n+ 4\n- 5\n\nU\n* x\n* y\nAnswer: y",
                "lines | one Q =x ~y | one R ~C++ =z | several S =x =y | one T =4 ~5 | one U ~x =y"},
            {"1. Q\n1) 2\n2) 4\nAnswer: 2\n2. R\na) 3\nb) 1\nc) 5\nAnswer: 3\n3. S\na) char*\nb) int\nAnswer: b) int",
                "lines | one Q ~2 =4 | one R =3 ~1 ~5 | one S ~char* =int"},
            {"**1. Q**\n```c\nif (a) {\n\t- b;\n}\n```\na) max(a, b) + 1  b) 2\n**Answer:** a",
                "lines | one Q\n\nif (a) {\n    - b;\n} =max(a, b) + 1 ~2"},
            {"1. Q\n1. p\n2. q\na) only 1\nb) both\nAnswer: b", "lines | one Q\n1. p\n2. q ~only 1 =both"},
            {"1. Q\nа) x\nб) y\n2. R\nа) x\nб) y\n\nОтветы:\n1-б, 2-а", "lines | one Q ~x =y | one R =x ~y"},
            {"1. Pi?\nОтвет: 3,14 +- 0,01\n2. Who?\nВідповідь: Ann | Anna",
                "lines | number Pi? =3,14±0,01 | text Who? =Ann =Anna"},
            {"1. Q\na) x\nb) y\n\n2. R\na) x\nb) y\nc) z\nОтвет: В\n3. S\na) x\nb) x\nAnswer: a\n4. T\n+ x",
                "lines | 1! No option is marked  | 5! The answer “{answe | 10! The option “{optio | 14! A question needs at "},
            {"1. Q? а) x б) y\nОтвет: б\n2. R\nА x\nБ y\nВідповідь:\nА\n3. S\na) 2;\nb) 1.\nAnswer: b) 1",
                "lines | one Q? ~x =y | one R =x ~y | one S ~2 =1"},
            // Tables
            {"| Вопрос | A | B | Ответ |\n|---|---|---|---|\n| Q | x | y | B |", "table | one Q ~x =y"},
            {"Q?\tx\ty\tz\tБ\nR?\tx\ty\t\t1\nS?\tx\ty\tz\ta, c\nT?\t\t\t\t42",
                "table | one Q? ~x =y ~z | one R? =x ~y | several S? =x ~y =z | number T? =42"},
            {"№;Правильный ответ;Вопрос;Вариант 1;Вариант 2;Баллы\n1;да;\"Так;\nли?\";нет;Да;5\n2;x;Q;y;z;1",
                "table | one Так;\nли? ~нет =Да | 4! The answer “{answe"},
            {"Question,Correct,Wrong 1,Wrong 2\nQ,x,y,z", "table | one Q ~y ~z =x"},
            {"1;Q;*x;y\n2;R;x;+y", "table | one Q =x ~y | one R ~x =y"},
            {"Q;y;x;y\nR;b;x;y", "table | one Q ~x =y | one R ~x =y"},
            {"Q\t3\t4\t5\t3\nR\t7\t8\t9\t9", "table | one Q =3 ~4 ~5 | one R ~7 ~8 =9"},
            {"Q\t3\t4\t5\t3", "table | 1! The answer “{answe"},
            {"Capital of France\tParis\n2 + 2\t4", "table | text Capital of France =Paris | number 2 + 2 =4"},
            {" \n", "Paste the questions or select a file first."},
        })
        CHECK(format_draft_summary(text) == expected);

    CHECK(format_draft_summary(*decode_upload_to_utf8(
              "\xC2\xEE\xEF\xF0\xEE\xF1;\xCE\xF2\xE2\xE5\xF2\r\n\xCA\xF2\xEE?;\xEE\xED")
                  .value) == "table | text Кто? =он");
    CHECK_FALSE(decode_upload_to_utf8("PK\x03\x04...").value);
    CHECK(parse_questions("Question;A;B;Answer\nQ;x;y;a\n\"R, \"\"r\"\"\";x;y;d")
              .value->invalid_questions_text() == "Question\tA\tB\tAnswer\n\"R, \"\"r\"\"\"\tx\ty\td\n");
}

TEST_CASE("options that refer to others keep their order and labels")
{
    for (const auto& [text, expected] : examples{
             {"Q\nA. x\nB. y\nC. Both A and B\nANSWER: C", "lines | one Q ~x ~y =Both A and B @latin"},
             {"Q\nа) x\nб) y\nв) верны а и б\nОтвет: в", "lines | one Q ~x ~y =верны а и б @cyrillic"},
             {"Q\n1) x\n2) y\n3) 1, 2\nAnswer: 3", "lines | one Q ~x ~y =1, 2 @digits"},
             {"Q{~x ~y =a y b son correctas}", "gift | one Q ~x ~y =a y b son correctas @latin"},
             {"Q{~x =None of the above}", "gift | one Q ~x =None of the above @fixed"},
             {"Q{~x =Усе перелічене}", "gift | one Q ~x =Усе перелічене @fixed"},
             {"Q{~A. x =B. y}", "gift | one Q ~A. x =B. y @fixed"},
             {"Q\\nA. p\\nB. q{~none ~A =A and B}", "gift | one Q\nA. p\nB. q ~none ~A =A and B"},
             {"Q{=above ~a cat ~1.2}", "gift | one Q =above ~a cat ~1.2"},
             {"Question;A;B;C;Answer\nQ;x;y;A or B;C", "table | one Q ~x ~y =A or B @latin"},
             {"Q\nA. x\nC. y\nD. z\nE. A and C\nANSWER: E", "lines | 1! An option refers to "},
         })
        CHECK(format_draft_summary(text) == expected);
}

TEST_CASE("a GIFT question means what it means in Moodle, or is rejected")
{
    for (const auto& [text, expected] : examples{
             {"She {=has ='s got ~have} a car.", "one She _____ a car. =has ='s got ~have"},
             {"Q{~%100%a ~b}", "several Q =a ~b"},
             {"Q{~%50%a ~%50%b ~%50%c}", "1! The weights of the c"},
             {"::n::Q{a ~b ~=c}", "one Q ~a ~b =c"},
             {"Q{\n=y\n~x = 5\n}", "1! An option or its fee"},
             {"::n::I {1:SA:=am~='m} here", "1! Embedded answers (Cl"},
             {R"(::n\:::It came {true} today)", "text It came _____ today =true"},
             {"Q{=colo*r}", "1! In Moodle, * in an a"},
             {R"(Q{=a\*b =%0%*})", "text Q =a*b"},
             {"Q{#1.500:0.1 ~#no}", "number Q =1.5±0.1"},
             {"Q{#=%0%5 =1..9}", "1! The correct range ov"},
             {"The <b>wrong</b><br>caf&eacute;&#60;&no;{=<i>a</i> ~b}", "one The wrong\ncafé<&no; =a ~b"},
             {"vector<int>, a<b or <b>?{=<br> ~<img>}", "one vector<int>, a<b or <b>? =<br> ~<img>"},
             {"In bold: <b>a</b> <u>b</u> <s>c</s>{=x}", "text In bold: *a* _b_ ~~c~~ =x"},
             {"[plain]<b>a</b>{=x}", "text <b>a</b> =x"},
             {"[markdown]**Q** `<b>`{=> 0 ~x<sup>2n</sup>}", "one Q <b> => 0 ~x^(2n)"},
             {"[html]<ol type='a' start=2><li><a href='https://a.org'>p</a></ol>{=x}",
                 "text b. p (https://a.org) =x"},
         })
        CHECK(format_draft_summary(text) == "gift | " + std::string(expected));
}

TEST_CASE("formulas and images are rejected in every format, and prices and code are not")
{
    const auto reasons = [](const std::string& part) {
        std::vector<std::string> out;
        for (const auto& text : {"Q " + part + "{=a ~b}", "[html]Q{=a ~" + part + "}",
                 "[markdown]Q " + part + "{T}", "[plain]Q " + part + "{T}",
                 "Q\nA. a\nB. " + part + "\nANSWER: A", "Question\tAnswer\nQ " + part + "\ta"})
            out.push_back(parse_questions(text).value->drafts.at(0).error.text);
        return out;
    };
    for (const auto* part : {R"($$\frac\{x\}\{2\}$$)", R"(\(x\))", R"(\[x\])", "$x^2$", "![a](a.png)"})
        for (const auto& reason : reasons(part))
            CHECK_THAT(reason, Catch::Contains(part[0] == '!' ? "an image" : "a formula"));
    for (const auto* part : {"$5-$6", "5$ or 6$", "$a.$b", "$$a + $$b", R"(`\(x\)`)"}) {
        CAPTURE(part);
        CHECK(reasons(part) == std::vector<std::string>(6));
    }
}

TEST_CASE("pasted options and answers stay whole, or their question is rejected")
{
    for (const auto& [text, expected] : examples{
             {"Q\n- [ ] none\n- [x] this:\n\n```py\nif a:\n\n  b\n```\n\n- [ ] z",
                 "one Q ~none =this:\nif a:\n\n  b ~z"},
             {"Q\n- [x]\n  ~~~\n  a\n  b\n  ~~~\n- [ ] ```c\nc\n```", "one Q =a\nb ~c"},
             {"Q\n- p\n- q\n\n- [x] a\n  b\n- [ ] c [x]", "one Q\n- p\n- q =a\n  b ~c [x]"},
             {"Q\n*a) x\nb) y\n\nmore\n\nc) z", "one Q =x ~y\nmore ~z"},
             {"Q\n- [x] a\n- [ ] b\n\nmore\n\n- [ ] c", "1! It is unclear which "},
             {"Q\n- [x] a\n- [ ] b\n\n```\nwhy\n```", "one Q =a ~b | 6! This text is not fol"},
             {"What is printed?\n- [x] a\n- [ ] b\n\n```\nf()\n```", "1! It is unclear which "},
             {"Q\n- [ ] a\n- [x] this one\n\n```\nf()\n```", "1! It is unclear which "},
             {"Q\n- [x] a\n- [ ] b\n  The first is right.", "one Q =a ~b | 4! This text is not fol"},
             {"Q\n- [x] a\n  since it never changes\n- [ ] b", "1! Text under an option"},
             {"Q\n- [x] a\n  > Yes\n- [ ] b\n  > No", "1! Text under an option"},
             {"Q\n- [ ] a\n- [x] b\n  Explanation: why\n- [ ] c", "one Q ~a =b ~c"},
             {"Q\na) x\n*b) y\nFeedback: why\nc) z", "one Q ~x =y ~z"},
             {"Q\nA. x\nB. y\nC.z\nANSWER: A", "1! It is unclear which "},
             {"Q\nA. plus (+)\nB. star (*)\nANSWER: A", "one Q =plus (+) ~star (*)"},
             {"Q\nAnswer: 1 2 3", "text Q =1 2 3"},
             {"Q\nAnswer: 0101", "text Q =0101"},
             {"Q\nAnswer: 10 000", "number Q =10 000"},
             {"Q\nAnswer: 100 200", "1! “{answer}” could"},
             {"Q\nAnswer: 10,000", "1! Does “{answer}” "},
         })
        CHECK(format_draft_summary(text) == "lines | " + std::string(expected));
}

TEST_CASE("a question is added once, and an exam has a limit")
{
    auto drafts = parse_questions("Q{=a ~b}\n\nQ{~b =a}\n\nQ{~a =b}\n\nQ{=a ~c}\n\nR{T}").value->drafts;
    mark_duplicates(drafts, std::vector<question>(max_questions - 2));
    std::string states;
    for (const auto& d : drafts)
        states += d.is_new() ? "new; " : d.is_duplicate ? "known; " : format_draft_summary(d) + "; ";
    CHECK(states == "new; known; 5! This question alread; new; 9! An exam can have up ; ");
}

TEST_CASE("a Stepik step is converted to a question, or rejected with a reason")
{
    for (const auto& [block, expected] :
        examples{
            {R"({"name":"choice","text":"<p>Q&nbsp;2<sup>n-1</sup>\n &#x44F;</p><pre><code>if a &lt; 1:\n    b</code></pre><ol><li>x</li></ol>",
                  "source":{"options":[{"is_correct":true,"text":"<i>a</i>"},{"is_correct":true,"text":"b"},{"text":"c"}]}})",
                "one Q 2^(n-1) я\nif a < 1:\n    b\n1. x =a ~c"},
            {R"({"name":"choice","text":"Q","source":{"is_multiple_choice":true,"is_html_enabled":false,
                  "options":[{"is_correct":true,"text":"<a>"},{"is_correct":true,"text":"b"}]}})",
                "several Q =<a> =b"},
            {R"({"name":"string","text":"Q","source":{"pattern":"a","code":"# def check():\n"}})",
                "text Q =a"},
            {R"({"name":"number","text":"Q","source":{"options":[{"answer":"1.5","max_error":0.1}]}})",
                "number Q =1.5±0.1"},
            {R"({"name":"choice","text":"Q","source":{"is_always_correct":true}})",
                "0! This is a survey: ev"},
            {R"({"name":"string","text":"Q","source":{"pattern":"a+","use_re":true}})",
                "0! A regular expression"},
            {R"({"name":"string","text":"Q","source":{"pattern":"a","code":"def check(r): 1"}})",
                "0! A script grades this"},
            {R"({"name":"number","text":"Q<img alt=\">\" src=x>","source":{"options":[{"answer":"1"}]}})",
                "0! This question contai"},
            {R"({"name":"number","text":"Q","source":7})", "0! The correct answer i"},
            {R"({"name":"string","text":"Q","source":{"pattern":"A","case_sensitive":true}})",
                "text Q =A @case"},
            {R"({"name":"string","text":"Q","source":{"pattern":"A","is_text_disabled":true}})",
                "0! This step is answere"},
            {R"({"name":"string","text":"<span class='math-tex'>x</span>","source":{"pattern":"A"}})",
                "0! This question contai"},
            {R"({"name":"string","text":"<code>$x$</code>","source":{"pattern":"A"}})", "text $x$ =A"},
            {R"({"name":"number","text":"Q","source":{"options":[{"answer":"1,500"}]}})", "number Q =1.5"},
            {R"({"name":"choice","text":"Q","source":{"preserve_order":true,
                  "options":[{"is_correct":true,"text":"x"},{"text":"y"}]}})",
                "one Q =x ~y @fixed"},
            {R"({"name":"choice","text":"Q","source":{"sample_size":2,
                  "options":[{"is_correct":true,"text":"x"},{"text":"y"},{"text":"None of the above"}]}})",
                "one Q =x ~y ~None of the above @fixed"},
            {R"({"name":"choice","text":"Q","source":{"sample_size":2,
                  "options":[{"is_correct":true,"text":"x"},{"is_correct":true,"text":"y"},{"text":"Both A and B"}]}})",
                "0! Stepik shows only so"},
            {"", "0! Stepik did not retur"},
        })
        CHECK(format_draft_summary(step_to_question_draft(1, block)) == expected);
}

TEST_CASE("question quality is assessed only with enough answers")
{
    question question;
    question.options = {{"a", true}, {"b", false}, {"c", false}};
    // The statistics are {asked, correct, correlation with the other answers, how many chose each option}.
    const auto verdict = [&](question_statistics r) {
        return base::name_of(assess_question(question, std::move(r)).verdict);
    };
    CHECK(verdict({9, 0, {}, {{"b", 9}}}) == "too_few_answers");
    CHECK(verdict({10, 4, {}, {{"a", 4}, {"b", 5}}}) == "wrong_answer_wins");
    CHECK(verdict({10, 5, -0.5, {{"a", 5}, {"b", 5}}}) == "ok");
    CHECK(verdict({1000, 500, -0.1, {{"a", 500}}}) == "ok");
    CHECK(verdict({20, 10, -0.5, {{"a", 10}}}) == "top_scorers_fail");
    CHECK(verdict({10, 0, {}, {{"b", 1}}}) == "too_hard");
    CHECK(verdict({10, 10, {}, {{"a", 10}}}) == "too_easy");
}
