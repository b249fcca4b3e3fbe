#include "field_conversion.hpp"

#include <nlohmann/json.hpp>

#include <variant>

namespace coursegate::amqp {
namespace {

nlohmann::json as_json(const amqp_field_value_t& field)
{
    switch (field.kind) {
    case AMQP_FIELD_KIND_UTF8:
    case AMQP_FIELD_KIND_BYTES:
        return from_amqp_bytes(field.value.bytes);
    case AMQP_FIELD_KIND_BOOLEAN:
        return field.value.boolean != 0;
    case AMQP_FIELD_KIND_I8:
        return field.value.i8;
    case AMQP_FIELD_KIND_U8:
        return field.value.u8;
    case AMQP_FIELD_KIND_I16:
        return field.value.i16;
    case AMQP_FIELD_KIND_U16:
        return field.value.u16;
    case AMQP_FIELD_KIND_I32:
        return field.value.i32;
    case AMQP_FIELD_KIND_U32:
        return field.value.u32;
    case AMQP_FIELD_KIND_I64:
        return field.value.i64;
    case AMQP_FIELD_KIND_U64:
    case AMQP_FIELD_KIND_TIMESTAMP:
        return field.value.u64;
    case AMQP_FIELD_KIND_F32:
        return field.value.f32;
    case AMQP_FIELD_KIND_F64:
        return field.value.f64;
    case AMQP_FIELD_KIND_ARRAY: {
        auto list = nlohmann::json::array();
        for (int i = 0; i < field.value.array.num_entries; ++i)
            list.push_back(as_json(field.value.array.entries[i]));
        return list;
    }
    case AMQP_FIELD_KIND_TABLE: {
        auto table = nlohmann::json::object();
        for (int i = 0; i < field.value.table.num_entries; ++i)
            table[from_amqp_bytes(field.value.table.entries[i].key)] =
                as_json(field.value.table.entries[i].value);
        return table;
    }
    default:
        return nullptr;
    }
}

// A header's value as text: strings as they are, everything else (x-death is an array of tables) as JSON.
std::string as_text(const amqp_field_value_t& field)
{
    if (field.kind == AMQP_FIELD_KIND_UTF8 || field.kind == AMQP_FIELD_KIND_BYTES)
        return from_amqp_bytes(field.value.bytes);
    return as_json(field).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

} // namespace

amqp_bytes_t to_amqp_bytes(std::string_view text)
{
    // The library takes `void*` but only reads.
    return {text.size(), const_cast<char*>(text.data())};
}

std::string from_amqp_bytes(amqp_bytes_t bytes)
{
    return bytes.len == 0 ? std::string{} : std::string(static_cast<const char*>(bytes.bytes), bytes.len);
}

properties read_properties(const amqp_basic_properties_t& basic)
{
    properties out;
    const auto has = [&](amqp_flags_t flag) { return (basic._flags & flag) != 0; };
    if (has(AMQP_BASIC_CONTENT_TYPE_FLAG))
        out.content_type = from_amqp_bytes(basic.content_type);
    if (has(AMQP_BASIC_MESSAGE_ID_FLAG))
        out.message_id = from_amqp_bytes(basic.message_id);
    if (has(AMQP_BASIC_TYPE_FLAG))
        out.type = from_amqp_bytes(basic.type);
    if (has(AMQP_BASIC_CORRELATION_ID_FLAG))
        out.correlation_id = from_amqp_bytes(basic.correlation_id);
    if (has(AMQP_BASIC_USER_ID_FLAG))
        out.user_id = from_amqp_bytes(basic.user_id);
    if (has(AMQP_BASIC_TIMESTAMP_FLAG))
        out.timestamp = static_cast<std::int64_t>(basic.timestamp);
    if (has(AMQP_BASIC_HEADERS_FLAG))
        for (int i = 0; i < basic.headers.num_entries; ++i)
            out.headers[from_amqp_bytes(basic.headers.entries[i].key)] =
                as_text(basic.headers.entries[i].value);
    return out;
}

amqp_table_entry_t table_entry(std::string_view key, std::string_view value)
{
    amqp_table_entry_t entry{};
    entry.key = to_amqp_bytes(key);
    entry.value.kind = AMQP_FIELD_KIND_UTF8;
    entry.value.value.bytes = to_amqp_bytes(value);
    return entry;
}

amqp_table_entry_t table_entry(std::string_view key, std::int64_t value)
{
    amqp_table_entry_t entry{};
    entry.key = to_amqp_bytes(key);
    entry.value.kind = AMQP_FIELD_KIND_I64;
    entry.value.value.i64 = value;
    return entry;
}

amqp_table_entry_t flag_entry(std::string_view key)
{
    amqp_table_entry_t entry{};
    entry.key = to_amqp_bytes(key);
    entry.value.kind = AMQP_FIELD_KIND_BOOLEAN;
    entry.value.value.boolean = 1;
    return entry;
}

amqp_table_entry_t table_entry(std::string_view key, amqp_table_t value)
{
    amqp_table_entry_t entry{};
    entry.key = to_amqp_bytes(key);
    entry.value.kind = AMQP_FIELD_KIND_TABLE;
    entry.value.value.table = value;
    return entry;
}

amqp_table_t make_table(std::vector<amqp_table_entry_t>& entries)
{
    return {static_cast<int>(entries.size()), entries.data()};
}

std::vector<amqp_table_entry_t> entries_of(const arguments& table)
{
    std::vector<amqp_table_entry_t> out;
    out.reserve(table.size());
    for (const auto& [key, value] : table)
        out.push_back(std::visit([&key = key](const auto& v) { return table_entry(key, v); }, value));
    return out;
}

} // namespace coursegate::amqp
