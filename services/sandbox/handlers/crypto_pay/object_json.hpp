// Crypto Pay's objects as its API and its webhooks show them: money is text, and absent values are omitted.
#pragma once

#include "domain/crypto_pay/app.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

nlohmann::ordered_json json_of(const crypto_pay::invoice& invoice);
nlohmann::ordered_json json_of(const crypto_pay::transfer& transfer);

} // namespace coursegate::sandbox
