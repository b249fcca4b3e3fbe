// Writes the plans of all students of a batch in a few set-based statements.
#pragma once

#include "storage/planning/confirmation_metrics.hpp"
#include "storage/planning/student_batch_loader.hpp"

#include <map>
#include <set>
#include <vector>

namespace coursegate::boomstream_grant {

struct batch_plan
{
    std::vector<plan> plans;                  // one for each student of the batch, in its order
    std::map<base::uuid, project_code> codes; // of the new buyers
};

struct write_result
{
    std::vector<confirmation> confirmed;
    std::set<call_priority> queues_with_calls; // in which the plans have made a call due
};

// Carries out the plans. Adds grant_issued and grant_revoked to the outbox.
write_result write_plans(db::transaction& tx, const batch& loaded, const batch_plan& planned);

} // namespace coursegate::boomstream_grant
