// certificate_revoked: the staff or a refund has revoked a certificate. Published as certificate_issued is.
#pragma once

#include "certificate_issued.hpp"

namespace coursegate::rewards {

struct certificate_revoked : certificate_issued
{
    static constexpr std::string_view type = "certificate_revoked";

    bool is_refunded = false;

    void visit_fields(auto& fields)
    {
        certificate_issued::visit_fields(fields);
        fields.flag("is_refunded", is_refunded);
    }
};

} // namespace coursegate::rewards
