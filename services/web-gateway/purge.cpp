#include "purge.hpp"

#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/stepik_tokens.hpp"
#include "storage/accounts/telegram_link_confirmations.hpp"
#include "storage/accounts/telegram_links.hpp"
#include "storage/catalog/video_previews.hpp"
#include "storage/event_log/feed.hpp"
#include "storage/help/questions.hpp"
#include "storage/lifecycle/transfers.hpp"
#include "storage/people/imports.hpp"
#include "storage/people/invitation_emails.hpp"
#include "storage/people/team_invitations.hpp"
#include "storage/sign_in/email_sign_ins.hpp"
#include "storage/sign_in/mini_app_sessions.hpp"
#include "storage/sign_in/one_time_sign_in_tokens.hpp"
#include "storage/sign_in/sign_in_failures.hpp"
#include "storage/student/play_links.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/site/idempotency.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr int purge_batch_size = 5000;

async::task<void> purge_in_batches(db::pool& db, std::string kind, int (*purge_batch)(db::transaction&, int))
{
    int total = 0;
    int deleted = purge_batch_size;
    while (deleted == purge_batch_size) {
        deleted =
            co_await db.transact([&](db::transaction& tx) { return purge_batch(tx, purge_batch_size); });
        total += deleted;
    }
    if (total > 0)
        log::info("purged old rows", {{"kind", kind}, {"rows", total}});
}

} // namespace

async::task<void> purge_expired_rows(db::pool& db)
{
    co_await purge_in_batches(db, "feed", purge_feed);
    co_await purge_in_batches(db, "requests", purge_requests);
    co_await purge_in_batches(db, "idempotency_keys", purge_idempotency_keys);
    co_await purge_in_batches(db, "sessions", purge_sessions);
    co_await purge_in_batches(db, "surplus_sessions", purge_surplus_sessions);
    co_await purge_in_batches(db, "sign_in_failures", purge_sign_in_failures);
    co_await purge_in_batches(db, "play_links", purge_play_links);
    co_await purge_in_batches(db, "video_previews", purge_video_previews);
    co_await purge_in_batches(db, "sign_in_attempts", purge_sign_in_attempts);
    co_await purge_in_batches(db, "sign_in_links", purge_sign_in_links);
    co_await purge_in_batches(db, "email_sign_ins", purge_email_sign_ins);
    co_await purge_in_batches(db, "telegram_consents", purge_telegram_consents);
    co_await purge_in_batches(db, "telegram_links", purge_telegram_links);
    co_await purge_in_batches(db, "telegram_codes", purge_telegram_codes);
    co_await purge_in_batches(db, "telegram_link_confirmations", purge_link_confirmations);
    co_await purge_in_batches(db, "mini_app_sign_ins", purge_app_sign_ins);
    co_await purge_in_batches(db, "pending_stepik_links", purge_pending_stepik_links);
    co_await purge_in_batches(db, "stepik_connections", purge_stepik_connections);
    co_await purge_in_batches(db, "unlinked_chats", purge_unlinked_chats);
    co_await purge_in_batches(db, "former_identities", purge_former_identities);
    co_await purge_in_batches(db, "retained_restrictions", purge_retained_restrictions);
    co_await purge_in_batches(db, "questions", purge_questions);
    co_await purge_in_batches(db, "team_invitations", purge_team_invitations);
    co_await purge_in_batches(db, "transfers", purge_transfers);
    co_await purge_in_batches(db, "imports", purge_imports);
    co_await purge_in_batches(db, "invitation_emails", purge_invitation_emails);
    co_await purge_in_batches(db, "security_alerts", purge_security_alerts);
    co_await purge_in_batches(db, "password_links", purge_password_links);
    co_await purge_in_batches(db, "email_links", purge_email_links);
}

} // namespace coursegate::web_gateway
