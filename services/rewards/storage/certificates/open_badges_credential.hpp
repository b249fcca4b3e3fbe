// A certificate as an Open Badges 3.0 credential: the payload of its JWS.
//
// Validators reject a member that no JSON-LD context defines, so the credential has no members of our own.
//
// The revocation list is public, and the URLs of pages there would reveal the holders' names. So a credential's id is
// a UUID.
#pragma once

#include "domain/certificates/document_content.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::rewards {

// Paths below the site's URL. Signed credentials name them forever.
inline constexpr std::string_view issuer_path = "/certificates/issuer";
inline constexpr std::string_view revocations_path = "/certificates/revocations";
inline constexpr std::string_view key_path_prefix = "/certificates/keys/"; // and the number
// And the template's id.
inline constexpr std::string_view achievement_path_prefix = "/certificates/achievements/";
inline constexpr std::string_view credential_id_prefix = "urn:uuid:";

struct issuer_profile
{
    std::string id;
    std::string name;
    std::string url;
};

struct achievement
{
    std::string id;
    std::string name;
    std::string description;
    std::string criteria;
};

struct credential
{
    std::string id;
    issuer_profile issuer;
    base::time_point valid_from{};
    std::string revocations; // the list's URL
    std::string holder_id;
    std::string holder_name;
    achievement achieved;
};

issuer_profile make_issuer_profile(const std::string& site_url, const std::string& school);
// In the document's language. Says what the template required, and nothing about the holder.
achievement make_achievement(const texts::catalogue& translations, const std::string& site_url,
    const base::uuid& template_id, const certificate_document& document);
credential make_credential(const texts::catalogue& translations, const std::string& site_url,
    const base::uuid& template_id, const base::uuid& credential_id, const certificate_document& document);

nlohmann::ordered_json badge_json(const issuer_profile& issuer);
nlohmann::ordered_json badge_json(const achievement& badge);
// The credential with the claims of a JWT beside its members, as compact JSON.
std::string jwt_payload(const credential& credential);

// The `@context` of all these documents.
nlohmann::ordered_json open_badges_context_urls();

} // namespace coursegate::rewards
