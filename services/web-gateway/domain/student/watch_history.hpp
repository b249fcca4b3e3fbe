// How much somebody has watched, from what players report: a pure function of what is known and of one report.
#pragma once

namespace coursegate::web_gateway {

// A player reports every 15 seconds while it plays, and when it stops. Each report says everything since the player began: one
// that gets lost is made up for by the next, and one that comes twice, or late, changes nothing.
inline constexpr int seconds_between_beats = 15;

struct heart_beat
{
    int played = 0;   // seconds, since the player began
    int position = 0; // where in the video, in seconds
    int length = 0;   // of the video; 0: the player does not know
};

// One player, from its beginning to its end.
struct viewing
{
    int counted = 0; // seconds of it that the total has already
    int lasts = 0;   // seconds since it began: nobody can have played more
};

// Of one part of a lesson, whatever it was watched on.
struct watched_part
{
    int played = 0; // seconds, however often
    int position = 0;
    bool to_the_end = false;
};

// False: it says nothing new.
bool fold(watched_part& whole, viewing& one, const heart_beat& beat);

} // namespace coursegate::web_gateway
