// Short histories that have shown a fault, in the product or in planted-faults.txt.
#pragma once

namespace coursegate::histories {

struct kept_history
{
    const char* claim;
    const char* steps;
};

inline constexpr kept_history kept_histories[]{
    {"the event about an erased account's grant fits its schema", "solve B2; erase ann"},
    {"a page does not give out the expired code of another course",
        "solve A1; solve B2; end_course A yesterday; change_subscription_type S1"},
    {"a manual unlock that Undo has brought back gets its video",
        "unlock ann A3; unlock ann A3; undo; attach_video A3 V5"},
    {"a waiting buyer leaves a course that has ended",
        "break_boomstream lost_request all; solve A1; solve B1; end_course A yesterday; repair_boomstream"},
    {"a buyer whose call had no response is deleted when its course ends",
        "break_boomstream lost_response all; solve A1; end_course A yesterday; repair_boomstream"},
    {"so is one that was to restore a confirmed grant",
        "solve A4; close_course ann A; break_boomstream lost_response all; reopen_course ann A;"
        "end_course A yesterday; repair_boomstream"},
    {"a page knows that an end may have reached Boomstream without a response",
        "solve A1; end_access ann A yesterday; merge_into other; set_rule A4 always;"
        "break_boomstream lost_response all; merge_into ann; wait_a_day; buy_course ann A for_good;"
        "repair_boomstream"},
    {"a group's code goes when the type changes in a course without videos",
        "change_subscription_type S1; solve B1; remove_video B1; remove_video B2; change_subscription_type S1"},
    {"a bought lesson unlocks no other", "buy_lesson ann A1 for_a_day; wait_a_day"},
    {"what a rule unlocks in a reserved course ends with the purchase",
        "reserve A; buy_course ann A by_rules; solve A1; refund ann"},
    {"a paused course unlocks nothing new", "solve B2; pause B; buy_lesson ann B1 for_good; resume B"},
    {"a student's own end date does not cut a purchase short",
        "solve B2; end_access ann B yesterday; buy_lesson ann B1 for_good"},
    {"a shared buyer expires with the later course", "solve B1; solve A1; end_course B yesterday"},
    {"a buyer whose call had no response is deleted",
        "break_boomstream lost_response additions; solve B1; remove_video B1; repair_boomstream"},
    {"a replaced video plays until its successor does",
        "solve A1; break_boomstream lost_response all; replace_video A1 V5; repair_boomstream"},
    {"a merge keeps a lock", "lock other B1; merge_into ann; solve B1"},
    {"a purchase can be refunded after a merge", "buy_course ann B for_good; merge_into other; refund other"},
    {"a merge keeps the later end date",
        "solve B1; end_access ann B yesterday; link_to_new_account; end_access ann B tomorrow; merge_into other"},
};

} // namespace coursegate::histories
