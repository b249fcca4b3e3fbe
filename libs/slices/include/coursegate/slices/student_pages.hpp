// The entries of the navigation that a student sees only while the page has something for that student.
#pragma once

namespace coursegate::db {
class session;
}

namespace coursegate::slices {

// Makes accounts.v_student_pages (path, user_id) the sum of the views that entries of `navigation` name as
// `only_for`, as join_entitlements does it.
void join_student_pages(db::session& owner);

} // namespace coursegate::slices
