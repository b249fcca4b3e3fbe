// Verifies a pasted or uploaded signed certificate, and loads the data that external verifiers request.
#pragma once

#include "domain/certificates/certificate.hpp"

#include "coursegate/db/pool.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

enum class authenticity
{
    genuine,
    forged, // or edited, or no JWS at all: the school has not signed these bytes
    revoked,
    replaced, // a newer version exists
    erased,   // the school signed it, but the holder's account has since been deleted
};
BOOST_DESCRIBE_ENUM(authenticity, genuine, forged, revoked, replaced, erased)

struct verification
{
    authenticity verdict = authenticity::forged;
    // The next two are nullopt for `forged` and `erased`.
    // What the pasted version says, which its reader knows already.
    std::optional<certificate_document> signed_document{};
    std::optional<certificate> found{}; // as it is now; show its `newest` only where the page may be read
};

// Verifies the signature with the school's key, then looks the version up. Spaces and line breaks in `jws` are
// ignored. Any bytes may be given. A revoked certificate is `revoked` in all its versions.
verification verify_jws(db::transaction& tx, std::string_view jws);

struct revocation
{
    base::uuid credential_id{};
    authenticity reason = authenticity::revoked; // or `replaced`
};

// Every signed version that is no longer valid.
std::vector<revocation> list_revocations(db::transaction& tx);

// The document of the template's certificate that was issued last; nullopt if there is none.
std::optional<certificate_document> find_latest_document(db::transaction& tx, const base::uuid& template_id);

} // namespace coursegate::rewards
