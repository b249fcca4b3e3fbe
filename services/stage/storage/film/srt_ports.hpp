// Which show has which port for SRT. A show keeps its port until its stream is over.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"

#include <map>
#include <optional>
#include <vector>

namespace coursegate::stage {

inline constexpr int most_srt_ports_of_course = 2; // so that one author can't take the whole range

std::optional<int> srt_port_of(db::transaction& tx, const base::uuid& show_id);

// Gives the show, which has no port, one from `first` to `last`. nullopt: none is free, or the course has its share.
std::optional<int> assign_srt_port(db::transaction& tx, const stream& s, int first, int last);

// The shows by their ports.
std::map<int, base::uuid> assigned_srt_ports(db::transaction& tx);
// The ports of the shows to which an encoder is connected, by SRT or otherwise.
std::vector<int> srt_ports_on_air(db::transaction& tx);
void free_srt_port(db::transaction& tx, int port);

} // namespace coursegate::stage
