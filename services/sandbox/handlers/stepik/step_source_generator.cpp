#include "handlers/stepik/step_source_generator.hpp"

#include <string>

namespace coursegate::sandbox {

nlohmann::ordered_json generate_step_source(const step& step)
{
    using block = nlohmann::ordered_json;
    const auto operand = step.id % 997 + 2;
    const auto number = std::to_string(operand);
    const auto variant = step.id % 20;
    const auto prints = [](const std::string& code) {
        return "<p>Что выведет&nbsp;программа?</p>\n\n<pre><code class=\"language-python\">" + code +
               "</code></pre>";
    };
    block out{{"text", "<p>Текст задания.</p>"}, {"source", block::object()}};
    if (step.block == "choice") {
        const bool is_several = variant % 4 == 3;
        out["text"] = is_several ? "<p>Какие из чисел <strong>больше</strong> " + number + "?</p>"
                                 : prints("x = " + number + "\nif x &gt; 1:\n    x += 1\nprint(x)");
        out["source"] = {{"is_multiple_choice", is_several}, {"is_always_correct", variant == 0},
            {"sample_size", 4}, {"preserve_order", false}, {"is_html_enabled", true},
            {"is_options_feedback", false}};
        for (const int delta : {-1, 0, 1, 2})
            out["source"]["options"].push_back({{"is_correct", delta == 1 || (is_several && delta == 2)},
                {"text", std::to_string(operand + delta)}, {"feedback", ""}});
    }
    else if (step.block == "string") {
        out["text"] = prints("print('a' + str(" + number + "))");
        out["source"] = {{"pattern", variant == 0 ? "a\\d+" : "a" + number}, {"use_re", variant == 0},
            {"match_substring", false}, {"case_sensitive", false}, {"is_text_disabled", false},
            {"is_file_disabled", true},
            {"code", variant == 1 ? "def check(reply):\n    return reply[0] == 'a'"
                                  : "# def check(reply):\n#     return reply == 'Hello'\n"}};
    }
    else if (step.block == "number") {
        out["text"] = variant == 0
                          ? "<p>Сколько узлов на схеме?</p><p><img alt=\"\" src=\"/media/scheme.png\"></p>"
                          : prints("print(" + number + " / 2)");
        out["source"]["options"].push_back(
            {{"answer", std::to_string(operand / 2) + (operand % 2 == 0 ? ".0" : ".5")}, {"max_error", "0"}});
    }
    return out;
}

} // namespace coursegate::sandbox
