#include "storage/certificates/document_json.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

std::string serialize_document(const certificate_document& document)
{
    nlohmann::json out{{"code", document.code}, {"version", document.version},
        {"language", document.language}, {"school", document.school}, {"name", document.name},
        {"text", document.text}, {"title", document.title}, {"courses", nlohmann::json::array()},
        {"date", base::to_iso8601(document.date)}, {"signer", document.signer},
        {"signer_role", document.signer_role}, {"time_zone", document.time_zone}};
    for (const auto& c : document.courses)
        out["courses"].push_back({{"course_id", c.course_id}, {"title", c.title}, {"lessons", c.lessons}});
    if (document.exam)
        out["exam"] = {{"title", document.exam->title}, {"percent", document.exam->percent},
            {"pass_percent", document.exam->pass_percent}};
    if (document.signature)
        out["signature"] = *document.signature;
    return out.dump();
}

certificate_document deserialize_document(std::string_view json)
{
    const auto j = nlohmann::json::parse(json);
    certificate_document out;
    j.at("code").get_to(out.code);
    j.at("version").get_to(out.version);
    j.at("language").get_to(out.language);
    j.at("school").get_to(out.school);
    j.at("name").get_to(out.name);
    j.at("text").get_to(out.text);
    j.at("title").get_to(out.title);
    j.at("signer").get_to(out.signer);
    j.at("signer_role").get_to(out.signer_role);
    out.time_zone = j.value("time_zone", "UTC");
    out.date = base::parse_iso8601(j.at("date").get<std::string>()).value();
    for (const auto& c : j.at("courses"))
        out.courses.push_back({c.at("course_id").get<std::int64_t>(), c.at("title").get<std::string>(),
            c.at("lessons").get<int>()});
    if (const auto exam = j.find("exam"); exam != j.end())
        out.exam = passed_exam{exam->at("title").get<std::string>(), exam->at("percent").get<int>(),
            exam->at("pass_percent").get<int>()};
    if (j.contains("signature"))
        out.signature = j.at("signature").get<std::string>();
    return out;
}

} // namespace coursegate::rewards
