// Reads a map that may lack the key.
#pragma once

#include <map>

namespace coursegate::boomstream_grant {

template <class Map>
const typename Map::mapped_type* find_value(const Map& map, const typename Map::key_type& key)
{
    const auto found = map.find(key);
    return found == map.end() ? nullptr : &found->second;
}

template <class Map>
const typename Map::mapped_type& value_or_empty(const Map& map, const typename Map::key_type& key)
{
    static const typename Map::mapped_type empty{};
    const auto* value = find_value(map, key);
    return value ? *value : empty;
}

} // namespace coursegate::boomstream_grant
