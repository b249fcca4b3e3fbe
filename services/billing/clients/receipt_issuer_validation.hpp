// Validates the account setting that says who issues receipts when the provider does not.
#pragma once

#include "clients/lenient_json_readers.hpp"
#include "clients/payment_provider.hpp"
#include "domain/input_checks.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

inline void validate_receipt_issuer(const provider_account& account)
{
    const auto issuer = fields::json_text(account.settings, "receipts");
    if (issuer != "seller" && issuer != "self_employed" && issuer != "nobody")
        throw validation_error(
            "receipts", texts::msg("Select who issues receipts, or that receipts are not required."));
}

} // namespace coursegate::billing
