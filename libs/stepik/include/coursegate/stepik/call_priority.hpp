// Priority classes of calls to Stepik (libs/budget).
#pragma once

namespace coursegate::stepik {

enum class call_priority
{
    scheduled, // planned pages and students; they wait in the database, not in this process
    structure, // a dozen calls in a row, seldom
    urgent,    // a person waits: goes ahead of every scheduled call
};

} // namespace coursegate::stepik
