// The mailbox behind an email address. One mailbox has any number of addresses, so limits count mailboxes.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::input {

// "Anna.K+shop@GoogleMail.com" gives "annak@gmail.com". Ignores case and a +tag everywhere, and the punctuation and
// alternative domains that Gmail, Yandex, Proton and iCloud ignore. Expects what parse_email() returns. The result is
// only for counting: accounts and delivery keep the exact address. SQL has the same in accounts.normalize_mailbox().
std::string normalize_mailbox(std::string_view email);

} // namespace coursegate::input
