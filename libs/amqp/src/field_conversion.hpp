// Converts strings, headers and tables between librabbitmq's types and ours.
#pragma once

#include "connection.hpp"
#include "librabbitmq.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::amqp {

amqp_bytes_t to_amqp_bytes(std::string_view text); // points into `text`; the library only reads it
std::string from_amqp_bytes(amqp_bytes_t bytes);

properties read_properties(const amqp_basic_properties_t& basic);

// The results point into the arguments, so the arguments must outlive them.
amqp_table_entry_t table_entry(std::string_view key, std::string_view value);
amqp_table_entry_t table_entry(std::string_view key, std::int64_t value);
amqp_table_entry_t table_entry(std::string_view key, amqp_table_t value);
amqp_table_entry_t flag_entry(std::string_view key);
std::vector<amqp_table_entry_t> entries_of(const arguments& table);
amqp_table_t make_table(std::vector<amqp_table_entry_t>& entries);

} // namespace coursegate::amqp
