// Which of this machine's disks are about to be full. Health and `coursegate-ctl doctor` must agree about that.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

namespace coursegate::faults {

// The disks that have less than a tenth and less than 5 GB free, each by one of its folders.
inline std::map<std::string, std::filesystem::space_info> find_low_disks()
{
    constexpr std::uintmax_t enough_bytes = 5'000'000'000;
    std::map<std::string, std::filesystem::space_info> low_disks;
    std::set<std::uintmax_t> seen_capacities; // folders often share a disk
    // In a container, "/" lies on the disk that has Docker's volumes too.
    for (const auto* folder : {"/", "/var/lib/postgresql", "/var/lib/rabbitmq"}) {
        std::error_code missing;
        const auto disk = std::filesystem::space(folder, missing);
        if (!missing && disk.available < std::min(disk.capacity / 10, enough_bytes) &&
            seen_capacities.insert(disk.capacity).second)
            low_disks.emplace(folder, disk);
    }
    return low_disks;
}

} // namespace coursegate::faults
