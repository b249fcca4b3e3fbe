#include "coursegate/texts/phrase.hpp"

#include <nlohmann/json.hpp>

#include <functional>

namespace coursegate::texts {
namespace {

using time_writer = std::function<std::string(base::time_point)>;

std::string join_phrases(
    const localizer& tr, const time_writer& time, const std::vector<phrase>& all, std::string_view separator);

std::string format_phrase(const localizer& tr, const time_writer& time, const phrase& sentence)
{
    values args(sentence.values.begin(), sentence.values.end());
    for (const auto& [name, at] : sentence.times)
        args.emplace_back(name, time(at));
    if (!sentence.list.empty())
        args.emplace_back("list", join_phrases(tr, time, sentence.list, "; "));
    if (!sentence.plural.empty())
        return tr.plural(sentence.text, sentence.plural, sentence.count, args);
    // Without values, braces in the text are literal, and translating would drop them as placeholders.
    const bool quotes_braces = args.empty() && sentence.text.find('{') != sentence.text.npos;
    return sentence.text.empty() || quotes_braces ? sentence.text : tr.text(sentence.text, args);
}

std::string join_phrases(
    const localizer& tr, const time_writer& time, const std::vector<phrase>& all, std::string_view separator)
{
    std::string out;
    for (const auto& p : all)
        out.append(out.empty() ? "" : separator).append(format_phrase(tr, time, p));
    return out;
}

nlohmann::json json_of(const std::vector<phrase>& phrases)
{
    auto out = nlohmann::json::array();
    for (const auto& sentence : phrases) {
        auto& object = out.emplace_back(nlohmann::json{{"text", sentence.text}, {"many", sentence.plural},
            {"n", sentence.count}, {"values", sentence.values}, {"list", json_of(sentence.list)}});
        for (const auto& [name, at] : sentence.times)
            object["times"][name] = base::to_iso8601(at);
    }
    return out;
}

std::vector<phrase> parse_phrases(const nlohmann::json& array)
{
    std::vector<phrase> out;
    for (const auto& item : array) {
        const auto object = item.is_string() ? nlohmann::json{{"text", item}} : item;
        auto& sentence = out.emplace_back();
        sentence.text = object.at("text").get<std::string>();
        sentence.plural = object.value("many", "");
        sentence.count = object.value("n", sentence.count);
        sentence.values = object.value("values", sentence.values);
        for (const auto& [name, at] : object.value("times", phrase::named_values()))
            sentence.times[name] = base::parse_iso8601(at).value();
        sentence.list = parse_phrases(object.value("list", nlohmann::json::array()));
    }
    return out;
}

} // namespace

std::string translate(const localizer& tr, const phrase& sentence)
{
    return translate(tr, std::vector{sentence});
}

std::string translate(const localizer& tr, const std::vector<phrase>& sentences)
{
    return join_phrases(tr, [&tr](base::time_point at) { return tr.format_time(at); }, sentences, " ");
}

std::string in_english(const phrase& sentence)
{
    return in_english(std::vector{sentence});
}

std::string in_english(const std::vector<phrase>& sentences)
{
    static const catalogue all;
    const auto time = [](base::time_point at) {
        const auto iso = base::to_iso8601(at); // 2026-01-02T03:04:05.678901Z
        return iso.substr(0, 10) + " " + iso.substr(11, 5) + " UTC";
    };
    auto out = join_phrases(localizer(all, {"en"}), time, sentences, " ");
    for (const auto& p : sentences)
        if (const auto response = p.values.find("response");
            response != p.values.end() && !response->second.empty())
            out += " (" + response->second + ")";
    return out;
}

std::string to_json(const std::vector<phrase>& phrases)
{
    return json_of(phrases).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::vector<phrase> phrases_from_json(std::string_view json)
{
    return parse_phrases(nlohmann::json::parse(json));
}

} // namespace coursegate::texts
