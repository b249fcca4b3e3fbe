// One person's certificate of one template: earned, then issued, and perhaps revoked.
#pragma once

#include "domain/certificates/document_content.hpp"
#include "domain/certificates/requirements.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// Column: rewards.certificates.state. API: HeldCertificate.state, OwnCertificate.state.
BOOST_DEFINE_ENUM_CLASS(certificate_state, earned, issued, withdrawn)

constexpr std::string_view api_name(certificate_state state)
{
    switch (state) {
    case certificate_state::withdrawn:
        return "revoked";
    case certificate_state::earned:
    case certificate_state::issued:
        break;
    }
    return base::name_of(state);
}

// A row of rewards.certificates, which explains the members, with its newest version.
struct certificate
{
    base::uuid certificate_id{};
    base::uuid template_id{};
    base::uuid user_id{};
    std::string code;
    certificate_state state = certificate_state::earned;
    std::vector<requirement> missing;
    base::time_point earned_at{};
    bool is_past_graduate = false;
    std::optional<base::time_point> issued_at{};
    int version = 0;
    std::optional<std::string> name{};
    bool is_name_corrected = false;
    std::optional<base::uuid> order_id{};
    std::optional<base::time_point> shared_at{};
    std::optional<base::time_point> revoked_at{};
    std::optional<base::uuid> revoked_by{};
    std::optional<std::string> revocation_reason{};

    std::optional<certificate_document> newest{}; // nullopt while the state is `earned`
    std::string jws{};                            // of `newest`

    bool is_refunded() const { return revoked_at && !revoked_by; }
};

// "/certificates/CODE": the certificate's page.
inline std::string certificate_path(const std::string& code)
{
    return "/certificates/" + code;
}

// "/certificates/CODE/credential.jws": the signed file.
inline std::string credential_path(const std::string& code)
{
    return certificate_path(code) + "/credential.jws";
}

} // namespace coursegate::rewards
