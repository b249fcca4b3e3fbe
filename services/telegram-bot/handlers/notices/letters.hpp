// The mail queue's hooks for notices that go by mail.
#pragma once

#include "coursegate/mail/queue.hpp"

namespace coursegate::telegram_bot {

// A letter goes to the address that its reader has at sending time, and is dropped if the reader has switched
// mail off. Its outcome is stored with its notice and published.
mail::queue_hooks letters_of_notices();

} // namespace coursegate::telegram_bot
