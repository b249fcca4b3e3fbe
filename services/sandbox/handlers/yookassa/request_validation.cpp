#include "handlers/yookassa/request_validation.hpp"

#include "domain/payments/provider_formats.hpp"
#include "domain/yookassa/api_error.hpp"

#include <algorithm>
#include <array>

namespace coursegate::sandbox {

using yookassa::invalid_parameter;

namespace {

constexpr std::array confirmations{"redirect", "embedded", "qr", "external", "mobile_application"};
constexpr std::array payment_modes{"full_prepayment", "partial_prepayment", "advance", "full_payment",
    "partial_payment", "credit", "credit_payment"};
constexpr std::array settlement_types{"cashless", "prepayment", "postpayment", "consideration"};
constexpr std::array payment_subjects{"commodity", "excise", "job", "service", "gambling_bet",
    "gambling_prize", "lottery", "lottery_prize", "intellectual_activity", "payment", "agent_commission",
    "property_right", "non_operating_gain", "insurance_premium", "sales_tax", "resort_fee", "composite",
    "another"};

const nlohmann::json& json_field_or_null(const nlohmann::json& object, const std::string& name)
{
    static const nlohmann::json null_value;
    const auto at = object.find(name);
    return at == object.end() ? null_value : *at;
}

std::size_t count_characters(const std::string& text)
{
    return static_cast<std::size_t>(
        std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; }));
}

std::string read_short_text(const nlohmann::json& object, const std::string& name, std::size_t max_value,
    const std::string& prefix = {})
{
    const auto& value = json_field_or_null(object, name);
    if (value.is_null())
        return {};
    if (!value.is_string() || count_characters(value.get<std::string>()) > max_value)
        throw invalid_parameter(
            prefix + name, "A text of " + std::to_string(max_value) + " characters at most is expected");
    return value.get<std::string>();
}

template <std::size_t N>
void check_enum_value(const nlohmann::json& object, const std::string& name,
    const std::array<const char*, N>& allowed, const std::string& prefix)
{
    const auto word = read_short_text(object, name, 64, prefix);
    if (!word.empty() && std::ranges::find(allowed, word) == allowed.end())
        throw invalid_parameter(prefix + name, "Unknown value: " + word);
}

void check_code(const nlohmann::json& object, const std::string& name, int max_value, bool is_required,
    const std::string& prefix)
{
    const auto& value = json_field_or_null(object, name);
    if (value.is_null() && !is_required)
        return;
    if (!value.is_number_integer() || value < 1 || value > max_value)
        throw invalid_parameter(
            prefix + name, "A number from 1 to " + std::to_string(max_value) + " is expected");
}

yookassa::receipt_item read_receipt_item(const nlohmann::json& item, const std::string& prefix)
{
    if (!item.is_object())
        throw invalid_parameter(prefix, "An object is expected");
    if (read_short_text(item, "description", 128, prefix).empty())
        throw invalid_parameter(prefix + "description", "Receipt item has no description");
    constexpr int thousandths = 3;
    const auto& quantity = json_field_or_null(item, "quantity");
    const auto count = quantity.is_number() ? parse_decimal(quantity.dump(), thousandths) : std::nullopt;
    if (!count || *count < 1)
        throw invalid_parameter(prefix + "quantity", "A positive number is expected");
    check_code(item, "vat_code", 12, true, prefix);
    check_enum_value(item, "payment_mode", payment_modes, prefix);
    check_enum_value(item, "payment_subject", payment_subjects, prefix);
    return {item.at("description").get<std::string>(), *count, read_amount(item, "amount", prefix),
        item.at("vat_code").get<int>(), read_short_text(item, "payment_mode", 64),
        read_short_text(item, "payment_subject", 64)};
}

// Checks the customer and the tax system, too.
yookassa::receipt_items read_receipt_items(
    const nlohmann::json& receipt, std::int64_t amount, const std::string& prefix)
{
    const auto& customer = json_field_or_null(receipt, "customer");
    const auto email =
        customer.is_object() ? read_short_text(customer, "email", 254, prefix + "customer.") : "";
    const auto phone =
        customer.is_object() ? read_short_text(customer, "phone", 15, prefix + "customer.") : "";
    if (email.empty() && phone.empty())
        throw invalid_parameter(prefix + "customer", "Customer's email or phone is expected");
    if (!email.empty() && !email.contains('@'))
        throw invalid_parameter(prefix + "customer.email", "Email is malformed");
    if (phone.find_first_not_of("0123456789") != std::string::npos)
        throw invalid_parameter(prefix + "customer.phone", "Digits only are expected, as in 79000000000");
    check_code(receipt, "tax_system_code", 6, false, prefix);
    const auto& items = json_field_or_null(receipt, "items");
    if (!items.is_array() || items.empty() || items.size() > 100)
        throw invalid_parameter(prefix + "items", "From 1 to 100 items are expected");
    yookassa::receipt_items out;
    std::int64_t sum = 0;
    for (std::size_t i = 0; i < items.size(); ++i)
        sum +=
            out.emplace_back(read_receipt_item(items[i], prefix + "items[" + std::to_string(i) + "].")).sum();
    if (sum != amount)
        throw invalid_parameter(
            prefix + "items", "Sum of receipt items " + format_decimal(sum, rouble_digits) +
                                  " is not the amount " + format_decimal(amount, rouble_digits));
    return out;
}

std::map<std::string, std::string> read_metadata(const nlohmann::json& object)
{
    std::map<std::string, std::string> out;
    const auto& field = json_field_or_null(object, "metadata");
    if (field.is_null())
        return out;
    if (!field.is_object() || field.size() > 16)
        throw invalid_parameter("metadata", "An object with 16 keys at most is expected");
    for (const auto& [name, value] : field.items()) {
        if (count_characters(name) > 32 || !value.is_string())
            throw invalid_parameter(
                "metadata", "Keys of 32 characters at most and texts as values are expected");
        out[name] = read_short_text(field, name, 512, "metadata.");
    }
    return out;
}

void read_confirmation(const nlohmann::json& body, yookassa::payment_params& out)
{
    const auto& confirmation = json_field_or_null(body, "confirmation");
    if (!confirmation.is_object())
        throw invalid_parameter("confirmation", "How the buyer confirms the payment is expected");
    out.confirmation = read_short_text(confirmation, "type", 64, "confirmation.");
    if (std::ranges::find(confirmations, out.confirmation) == confirmations.end())
        throw invalid_parameter("confirmation.type", "Unknown type of confirmation");
    out.return_url = read_short_text(confirmation, "return_url", 2048, "confirmation.");
    const bool returns = out.confirmation == "redirect" || out.confirmation == "mobile_application";
    if (returns && !out.return_url.starts_with("http"))
        throw invalid_parameter("confirmation.return_url", "An address is expected");
}

} // namespace

nlohmann::json parse_json_body(const std::string& body)
{
    auto out = body.empty() ? nlohmann::json::object() : nlohmann::json::parse(body, nullptr, false);
    if (!out.is_object())
        throw invalid_parameter("", "Request body is not a JSON object");
    return out;
}

std::int64_t read_amount(const nlohmann::json& object, const std::string& name, const std::string& prefix)
{
    const auto& field = json_field_or_null(object, name);
    const auto path = prefix + name;
    if (!field.is_object())
        throw invalid_parameter(path, "Amount is missing");
    const auto& value = json_field_or_null(field, "value");
    const auto text = value.is_string() ? value.get<std::string>() : std::string();
    const auto out = parse_decimal(text, rouble_digits);
    const auto point = text.find('.');
    if (!out || (point != std::string::npos && text.size() - point != 3))
        throw invalid_parameter(path + ".value", "A text like 100.00 is expected");
    if (json_field_or_null(field, "currency") != "RUB")
        throw invalid_parameter(path + ".currency", "This shop takes roubles only");
    return *out;
}

yookassa::receipt_items check_receipt(
    const nlohmann::json& body, const yookassa::shop& shop, std::int64_t amount)
{
    const auto& receipt = json_field_or_null(body, "receipt");
    if (receipt.is_null() && !shop.sends_receipts)
        return {};
    if (!receipt.is_object())
        throw invalid_parameter("receipt", "Receipt is missing or illegal");
    return read_receipt_items(receipt, amount, "receipt.");
}

yookassa::receipt read_receipt(const nlohmann::json& body, const yookassa::shop& shop)
{
    if (!shop.sends_receipts)
        throw invalid_parameter("", "Receipts are not set up for this shop");
    const auto type = read_short_text(body, "type", 64);
    if (type != "payment" && type != "refund")
        throw invalid_parameter("type", "payment or refund is expected");
    yookassa::receipt out;
    out.shop = shop.id;
    auto& object = type == "payment" ? out.payment : out.refund;
    object = read_short_text(body, type + "_id", 36);
    if (object.empty())
        throw invalid_parameter(type + "_id", "An id is expected");
    if (json_field_or_null(body, "send") != true)
        throw invalid_parameter("send", "true is expected");
    const auto& settlements = json_field_or_null(body, "settlements");
    if (!settlements.is_array() || settlements.empty())
        throw invalid_parameter("settlements", "At least one settlement is expected");
    std::int64_t sum = 0;
    for (const auto& settlement : settlements) {
        const auto method = read_short_text(settlement, "type", 64, "settlements.");
        if (std::ranges::find(settlement_types, method) == settlement_types.end())
            throw invalid_parameter("settlements.type", "Unknown value: " + method);
        sum += out.settlements.emplace_back(method, read_amount(settlement, "amount", "settlements.")).second;
    }
    out.items = read_receipt_items(body, sum, "");
    return out;
}

yookassa::payment_params read_payment(const nlohmann::json& body, const yookassa::shop& shop)
{
    yookassa::payment_params out;
    out.amount = read_amount(body, "amount");
    if (out.amount < 100)
        throw invalid_parameter("amount.value", "Amount is too small: 1.00 is the least");
    const auto& capture = json_field_or_null(body, "capture");
    if (!capture.is_null() && !capture.is_boolean())
        throw invalid_parameter("capture", "true or false is expected");
    out.is_captured = capture == true;
    out.description = read_short_text(body, "description", 128);
    out.metadata = read_metadata(body);
    read_short_text(body, "merchant_customer_id", 200);

    out.saves_method = json_field_or_null(body, "save_payment_method") == true;
    out.saved_method = read_short_text(body, "payment_method_id", 36);
    if (out.saved_method.empty())
        read_confirmation(body, out);

    out.items = check_receipt(body, shop, out.amount);
    if (!out.items.empty()) {
        const auto& customer = body.at("receipt").at("customer");
        const auto email = read_short_text(customer, "email", 254);
        out.customer = email.empty() ? read_short_text(customer, "phone", 15) : email;
    }
    return out;
}

} // namespace coursegate::sandbox
