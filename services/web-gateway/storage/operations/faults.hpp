// The faults that a member of staff reads (libs/faults), with the students whom they name.
#pragma once

#include "coursegate/faults/faults.hpp"
#include "coursegate/site/staff.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct named_fault : faults::fault
{
    std::string email; // of `user_id`; empty without a student
    std::string name;
};

// At most `most`, in the order of faults::read.
std::vector<named_fault> faults_for(db::transaction& tx, const site::staff_rights& may, int most);

} // namespace coursegate::web_gateway
