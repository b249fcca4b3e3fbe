// The settings of the control API (PUT /control/settings): how the services behave where their real behaviour is
// unknown, and simulated misconfigurations.
#pragma once

#include "coursegate/base/enums.hpp"

#include <string>

namespace coursegate::sandbox {

BOOST_DEFINE_ENUM_CLASS(submission_listing, listed, refused, filtered, delayed, misordered)

// How a list is written in JSON. `rotating` cycles through the other three shapes.
BOOST_DEFINE_ENUM_CLASS(json_list_shape, array, item_list, item_object, rotating)

// Which numbers are written as strings: some, as in the recorded responses, or all.
BOOST_DEFINE_ENUM_CLASS(number_style, recorded, strings)

// What happens to a live buyer when its email is sent with another hash. We don't know what the real Boomstream does.
enum class same_email_handling
{
    second,   // a second buyer is added
    replaced, // the buyer gets the new hash
    kept,     // the buyer keeps the old hash, and the response has that hash
};
BOOST_DESCRIBE_ENUM(same_email_handling, second, replaced, kept)

BOOST_DEFINE_ENUM_CLASS(seek_unit, percent, seconds)

// With `counts_devices`, a visit without the cookie is a new device.
BOOST_DEFINE_ENUM_CLASS(cookie_use, unused, counts_devices, required)

// A refund stays `pending` until POST …/settle.
BOOST_DEFINE_ENUM_CLASS(yookassa_refund_result, succeeded, pending, canceled)
BOOST_DEFINE_ENUM_CLASS(stripe_refund_result, succeeded, pending, failed)

struct settings
{
    // All
    int latency_ms = 0;           // delay before every response
    int bytes_per_second = 0;     // of a body; 0: at once
    std::string false_assumption; // an id of the probe, such as "B7"; see docs/reference/sandbox.md

    // Stepik
    int page_size = 20;               // rows of a page
    bool honour_page_size = false;    // does ?page_size= change it (at most 100)?
    int max_ids = 100;                // more ids[] are rejected …
    int too_many_ids_status = 414;    // … with 414 (HTML, as a proxy does) or 400
    bool strict_pages = false;        // a page beyond the end: 404 "Invalid page.", else an empty page
    bool order_by_last_viewed = true; // whether order=last_viewed is supported
    bool shuffle_pages = false;       // each page of grades comes from a different random order
    int staleness_ms = 0;             // delay until the grades show a pass
    bool gzip = false;                // respond with gzip if requested
    bool grade_book_enabled = true;   // may the author's token read grades?
    bool grade_book_empty = false;    // grades are readable but empty: 200 without rows
    bool refuses_quietly = false;     // a free course's gradebook is empty, and a dead token is a guest's
    bool endless_pages = false;       // the gradebook's has_next stays true beyond the last row
    int failing_page = 0;             // this page of the gradebook always answers 500
    bool learners_group_visible = true;
    bool client_secret_ok = true; // false: as if the application's secret had been changed
    int token_seconds = 36000;    // life of a token
    int stepik_per_second = 0;    // 429 above it; 0: no limit
    submission_listing submissions = submission_listing::listed;

    // Boomstream
    bool quota_exceeded = false;    // addbuyer is refused
    bool false_success = false;     // addbuyer reports success, but the buyer does not exist afterwards
    bool empty_video_lists = false; // listmedia and bulkinfo succeed without any video
    bool api_key_ok = true;         // false: as if the project's key had been changed
    json_list_shape list_shape = json_list_shape::array;
    bool omit_empty_lists = true; // leave an empty Items, Medias or Folders out of a JSON response
    bool omit_status = false;     // leave Status out of a successful JSON response
    number_style numbers = number_style::recorded;
    bool duplicate_buyers = true; // addbuyer without a hash: a second buyer for the same email
    same_email_handling same_email = same_email_handling::second;
    std::string refused_email_suffix = ".invalid"; // addbuyer refuses such addresses; empty: none
    bool info_needs_buyer = true;                  // ppv/info insists on media, email and hash
    bool buyers_begin_without_devices = false;     // a new buyer has Recovery 0 until updatebuyer
    bool repeat_listed_buyers = false;             // listbuyers shows every buyer twice
    bool config_spends_activation = false;         // does /{code}/config count as a device?
    int boomstream_per_second = 0;                 // HTTP 429 above it; 0: no limit

    // Boomstream's player
    seek_unit seek = seek_unit::percent;
    bool player_is_silent = false; // it plays, but posts no messages
    std::string allowed_domain;    // the host that the Referer must name; empty: any, or none
    cookie_use player_cookie = cookie_use::unused;

    // Telegram; 0 means no limit
    int telegram_per_second = 30;       // messages per bot; also the burst size
    int telegram_chat_per_second = 1;   // to one chat
    int telegram_chat_at_once = 3;      // the burst size for one chat
    int telegram_group_per_minute = 20; // to one group; also the burst size
    int telegram_time_scale = 1;        // speed-up factor for limits, delays and retries
    int telegram_callback_seconds = 15; // how long a pressed button can be answered
    bool telegram_local = true;         // allow local http URLs for webhooks, links and Mini Apps

    // YooKassa, Stripe and Crypto Pay
    yookassa_refund_result yookassa_refunds = yookassa_refund_result::succeeded;
    stripe_refund_result stripe_refunds = stripe_refund_result::succeeded;
    int webhook_retry_ms = 1000; // first delay before retrying a webhook that got no 200; it then doubles
    int crypto_pay_webhook_attempts = 5; // YooKassa retries for 24 hours, Stripe for 3 days
};

} // namespace coursegate::sandbox
