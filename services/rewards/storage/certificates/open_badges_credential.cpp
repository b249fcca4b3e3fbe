#include "storage/certificates/open_badges_credential.hpp"

#include "domain/certificates/certificate.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace coursegate::rewards {

issuer_profile make_issuer_profile(const std::string& site_url, const std::string& school)
{
    return {site_url + std::string(issuer_path), school, site_url};
}

achievement make_achievement(const texts::catalogue& translations, const std::string& site_url,
    const base::uuid& template_id, const certificate_document& document)
{
    using texts::msg;
    std::string criteria;
    for (const auto& course : document.courses)
        criteria += translations.text(document.language,
                        msg("Completed all tasks in {n} lesson of the course “{course}”."),
                        msg("Completed all tasks in {n} lessons of the course “{course}”."), course.lessons,
                        {{"course", course.title}}) +
                    " ";
    if (document.exam)
        criteria +=
            translations.text(document.language, msg("Passed the exam “{exam}” (passing score: {percent}%)."),
                {{"exam", document.exam->title}, {"percent", std::to_string(document.exam->pass_percent)}});
    if (criteria.ends_with(' '))
        criteria.pop_back();
    return {site_url + std::string(achievement_path_prefix) + base::to_string(template_id), document.title,
        translations.text(document.language, msg("Certificate “{title}”, issued by “{school}”."),
            {{"title", document.title}, {"school", document.school}}),
        criteria};
}

credential make_credential(const texts::catalogue& translations, const std::string& site_url,
    const base::uuid& template_id, const base::uuid& credential_id, const certificate_document& document)
{
    return {std::string(credential_id_prefix) + base::to_string(credential_id),
        make_issuer_profile(site_url, document.school), document.date,
        site_url + std::string(revocations_path), site_url + certificate_path(document.code) + "#holder",
        document.name, make_achievement(translations, site_url, template_id, document)};
}

nlohmann::ordered_json badge_json(const issuer_profile& issuer)
{
    return {{"id", issuer.id}, {"type", nlohmann::ordered_json::array({"Profile"})}, {"name", issuer.name},
        {"url", issuer.url}};
}

nlohmann::ordered_json badge_json(const achievement& badge)
{
    return {{"id", badge.id}, {"type", nlohmann::ordered_json::array({"Achievement"})},
        {"achievementType", "Course"}, {"name", badge.name}, {"description", badge.description},
        {"criteria", {{"narrative", badge.criteria}}}};
}

std::string jwt_payload(const credential& credential)
{
    const auto seconds = std::chrono::floor<std::chrono::seconds>(credential.valid_from);
    const auto with_fraction = base::to_iso8601(seconds);
    const nlohmann::ordered_json name{{"type", "IdentityObject"}, {"identityHash", credential.holder_name},
        {"identityType", "ext:name"}, {"hashed", false}};
    const nlohmann::ordered_json subject{{"id", credential.holder_id},
        {"type", nlohmann::ordered_json::array({"AchievementSubject"})},
        {"identifier", nlohmann::ordered_json::array({name})},
        {"achievement", badge_json(credential.achieved)}};
    const nlohmann::ordered_json out{{"@context", open_badges_context_urls()}, {"id", credential.id},
        {"type", nlohmann::ordered_json::array({"VerifiableCredential", "OpenBadgeCredential"})},
        {"issuer", badge_json(credential.issuer)},
        {"validFrom", with_fraction.substr(0, with_fraction.find('.')) + "Z"},
        {"name", credential.achieved.name},
        {"credentialStatus", {{"id", credential.revocations}, {"type", "1EdTechRevocationList"}}},
        {"credentialSubject", subject}, {"iss", credential.issuer.id}, {"jti", credential.id},
        {"nbf", seconds.time_since_epoch().count()}, {"sub", credential.holder_id}};
    return out.dump();
}

nlohmann::ordered_json open_badges_context_urls()
{
    // The third context defines 1EdTechRevocationList.
    return nlohmann::ordered_json::array(
        {"https://www.w3.org/ns/credentials/v2", "https://purl.imsglobal.org/spec/ob/v3p0/context-3.0.3.json",
            "https://purl.imsglobal.org/spec/ob/v3p0/extensions.json"});
}

} // namespace coursegate::rewards
