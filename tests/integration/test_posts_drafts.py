"""500 hostile responses of a model go through publisher, a careless approval and telegram-bot: the channel has no
wrong fact, and Telegram rejects no post for its length. ANSWERS sets another size."""
import concurrent.futures
import itertools
import os

import pytest

from support.box_office import add_show
from support.channels import connect_channel, set_limits
from support.drafts import draft_and_approve, hostile_responses, check_published_posts
from support.publisher import posting_school
from support.world import World

pytestmark = [pytest.mark.long("posts"), pytest.mark.timeout(20 * 60)]

RESPONSES = int(os.environ.get("ANSWERS", 500))


def test_hostile_drafts_publish_no_wrong_fact():
    with World("posts_drafts") as world:
        school = posting_school(
            world,
            publisher={"MODEL_MAX_TOKENS_PER_DAY": "1000000000"},
            telegram_bot={"TELEGRAM_CHAT_MESSAGES_PER_SECOND": "0", "TELEGRAM_GROUP_MESSAGES_PER_MINUTE": "0"},
        )
        set_limits(school, per_second=0, per_minute=0)
        show = add_show(school)
        chat, channel_id = connect_channel(school)
        with concurrent.futures.ThreadPoolExecutor(4) as authors:  # an author may have four open drafts
            outcomes = list(
                authors.map(
                    lambda response, n: draft_and_approve(school, show, channel_id, response, is_stubborn=n % 4 != 0),
                    itertools.islice(hostile_responses(), RESPONSES),
                    itertools.count(),
                )
            )
        print(check_published_posts(school, show, chat, channel_id, outcomes))
        world.assert_no_crashes()
