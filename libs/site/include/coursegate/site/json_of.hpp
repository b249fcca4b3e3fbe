// Converts values to JSON for API responses.
//
//     BOOST_DESCRIBE_STRUCT(guest, (), (guest_id, email, until))
//     json_of(guests); // [{"guest_id": "018f…", "email": "ann@example.org", "until": null}]
//
// The same BOOST_DESCRIBE_STRUCT that db/rows.hpp uses works here if it is in a header. Every member that it lists then
// appears in the API. A row with private columns keeps its description beside its statement, and its response is
// written by hand.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/base/uuid.hpp"

#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <nlohmann/json.hpp>

#include <string>
#include <type_traits>
#include <vector>

namespace coursegate::site {

// A described enum becomes its API name, a uuid and another enum their to_string(), a time ISO 8601, a duration a
// number in the unit of its type, an optional null or its value, a vector a list, a described struct an object. Money
// is {"currency": "RUB", "amount": "1500.00"}. All else is as nlohmann::json writes it.
//
// A struct whose response has more or other members gets a json_of() of its own, which may begin with site::json_of().
// Declare it in the struct's namespace, not in an unnamed one: otherwise argument-dependent lookup does not find it for
// optionals, vectors and structs that contain the struct.
template <class T>
nlohmann::json json_of(const T& value)
{
    if constexpr (base::described_enum<T>)
        return std::string(base::api_name_of(value));
    else if constexpr (std::is_same_v<T, base::uuid> || std::is_enum_v<T>)
        return std::string(to_string(value));
    else if constexpr (std::is_same_v<T, base::time_point>)
        return base::to_iso8601(value);
    else if constexpr (std::is_same_v<T, base::money>)
        return {{"currency", std::string(to_string(value.currency))}, {"amount", to_decimal_string(value)}};
    else if constexpr (requires { typename T::period; })
        return value.count();
    else if constexpr (requires { value.has_value(); })
        return value ? json_of(*value) : nlohmann::json();
    else if constexpr (boost::mp11::mp_similar<T, std::vector<int>>::value) {
        auto out = nlohmann::json::array();
        for (const auto& element : value)
            out.push_back(json_of(element));
        return out;
    }
    else if constexpr (boost::describe::has_describe_members<T>::value) {
        auto out = nlohmann::json::object();
        boost::mp11::mp_for_each<boost::describe::describe_members<T, boost::describe::mod_public>>(
            [&](auto member) { out[member.name] = json_of(value.*member.pointer); });
        return out;
    }
    else
        return value;
}

// Null for an empty text, 0 and the nil uuid: where a struct says "none" without an optional.
template <class T>
nlohmann::json json_or_null(const T& value)
{
    return value == T{} ? nlohmann::json() : json_of(value);
}

} // namespace coursegate::site
