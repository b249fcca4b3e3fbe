"""Keeps the end of a day or a month out of the tests that count what happened in it."""
import datetime
import zoneinfo

from support.world import eventually

ZONES = ("America/Los_Angeles", "America/Sao_Paulo", "Europe/Moscow", "Asia/Bangkok", "Pacific/Auckland")


def midday_time_zone(moment):
    """A time zone in which midnight is at least eight hours away from `moment`."""
    return min(ZONES, key=lambda zone: abs(moment.astimezone(zoneinfo.ZoneInfo(zone)).hour - 11.5))


def use_midday_time_zone(world):
    """Gives all new accounts a time zone in which "today" outlasts the test. Their browsers do not change it."""
    world.sql(
        "alter table accounts.users alter time_zone set default %s, alter is_time_zone_known set default true",
        midday_time_zone(datetime.datetime.now(datetime.timezone.utc)),
    )


def wait_out_end_of_month(seconds=300):
    """Returns at once, unless the month of UTC ends within `seconds`. Then it returns in the new month."""

    def has_time_left():
        now = datetime.datetime.now(datetime.timezone.utc)
        return (now + datetime.timedelta(seconds=seconds)).month == now.month

    eventually(seconds + 60, "the new month has begun", has_time_left, every=1)


def wait_out_end_of_day(seconds):
    """Returns at once, unless the day of UTC ends within `seconds`. For tests that cannot choose their time zone."""

    def has_time_left():
        now = datetime.datetime.now(datetime.timezone.utc)
        return (now + datetime.timedelta(seconds=seconds)).day == now.day

    eventually(seconds + 60, "the new day has begun", has_time_left, every=1)
