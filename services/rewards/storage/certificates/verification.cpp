#include "storage/certificates/verification.hpp"

#include "storage/certificates/certificates.hpp"
#include "storage/certificates/document_json.hpp"
#include "storage/certificates/open_badges_credential.hpp"
#include "storage/certificates/signing_keys.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(revocation, (), (credential_id, reason))

namespace {

constexpr db::statement select_signed_version{"rewards.select_signed_version", R"(
    select certificate_id, document from rewards.certificate_versions where credential_id = $1 and jws = $2)"};

constexpr db::statement select_revocations{"rewards.select_revocations", R"(
    select credential_id, reason from rewards.revoked_versions
    union all select credential_id, reason from rewards.erased_credentials order by 1)"};

constexpr db::statement select_latest_document{"rewards.select_latest_document", R"(
    select i.document from rewards.certificate_versions i where i.version = 1 and i.certificate_id = (
      select certificate_id from rewards.certificates where template_id = $1 and issued_at is not null
      order by issued_at desc limit 1))"};

// The text between the last `before` and the next `after`, in the member `name` of a JSON object; else empty.
std::string jwt_claim_substring(const std::string& object, const char* name, char before, char after)
{
    const auto parsed = nlohmann::json::parse(object, nullptr, false);
    const auto member = parsed.find(name);
    if (member == parsed.end() || !member->is_string())
        return {};
    auto text = member->get<std::string>();
    text.erase(0, text.rfind(before) + 1);
    return text.substr(0, text.find(after));
}

} // namespace

verification verify_jws(db::transaction& tx, std::string_view jws)
{
    std::string text(jws);
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    const auto parts = jose::split_jws(text);
    // The payload is parsed only if the signature holds. A school has few keys, so all of them are tried.
    const auto has_signed = [&](const public_key& k) {
        return rsa_key::from_public_pem(k.public_pem).verify(text);
    };
    if (!parts || std::ranges::none_of(list_public_keys(tx), has_signed))
        return {};

    // The signature alone proves too little: a thief of the key can sign, but can't add a row.
    const auto credential_id = base::parse_uuid(jwt_claim_substring(parts->payload, "jti", ':', '#'));
    const auto rows =
        tx.exec(select_signed_version, credential_id.has_value() ? *credential_id : base::uuid{}, text);
    verification out;
    if (!rows.empty())
        out.found = find_certificate(tx, db::get<base::uuid>(rows[0], "certificate_id"));
    if (!out.found) {
        if (const auto code = jwt_claim_substring(parts->payload, "sub", '/', '#'); is_erased_code(tx, code))
            out.verdict = was_revoked_before_erasure(tx, code) ? authenticity::revoked : authenticity::erased;
        return out;
    }
    out.signed_document = deserialize_document(db::get<std::string>(rows[0], "document"));
    // Pages show the stored document beside the verdict, so the document must say what was signed.
    for (const auto* content :
        {&out.signed_document->name, &out.signed_document->title, &out.signed_document->school})
        if (!parts->payload.contains(nlohmann::json(*content).dump()))
            return {};
    if (out.found->revoked_at)
        out.verdict = authenticity::revoked;
    else
        out.verdict = out.signed_document->version < out.found->version ? authenticity::replaced
                                                                        : authenticity::genuine;
    return out;
}

std::vector<revocation> list_revocations(db::transaction& tx)
{
    return db::read_all<revocation>(tx.exec(select_revocations));
}

std::optional<certificate_document> find_latest_document(db::transaction& tx, const base::uuid& template_id)
{
    const auto stored = db::get_first<std::string>(tx.exec(select_latest_document, template_id), "document");
    return stored ? std::optional(deserialize_document(*stored)) : std::nullopt;
}

} // namespace coursegate::rewards
