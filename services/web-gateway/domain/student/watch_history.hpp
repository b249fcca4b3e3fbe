// Computes how much a student has watched, as a pure function of the stored state and one report of a player.
#pragma once

namespace coursegate::web_gateway {

// A player reports when its position has begun to advance, every 15 seconds while it plays, and when it stops. Each report is cumulative since the
// player started, so the next report makes up for a lost one, and a duplicate or late report changes nothing.
inline constexpr int heartbeat_seconds = 15;

struct player_heartbeat
{
    int played = 0;   // seconds in which the position advanced, since the player began
    int position = 0; // where in the video, in seconds
    int length = 0;   // of the video; 0: the player does not know
};

// One run of a player, from loading until it is closed.
struct playback_session
{
    int counted = 0; // seconds of this run that the total already includes
    int elapsed = 0; // seconds since it started: the upper bound of `played`
};

// The total for one part of a lesson, over all devices.
struct watched_part
{
    int played = 0;          // seconds, repeats included
    int position = 0;        // where to resume; 0 if the student stopped at the beginning or the end
    bool to_the_end = false; // the student has reached the end at least once
    int length = 0;          // of the recording that `position` is in; 0: not known
};

// Where a player whose recording has this length resumes, in seconds.
int resume_position(const watched_part& history, int length);

// Adds the report to the totals. False: the report holds nothing new.
bool apply_heartbeat(watched_part& history, playback_session& session, const player_heartbeat& beat);

} // namespace coursegate::web_gateway
