"""Controls the stream while a browser watches. A script in tests/e2e triggers each action when it chooses
(live_helpers.mjs)."""
import time

from support.browser_callbacks import serve_callbacks
from support.media import Encoder
from support.stage import go_live, ingest_url
from support.studio import Studio
from support.world import eventually

# The lowest 32 bits of the wall clock in ms, as 32 bars from the lowest bit on. Each frame is drawn as it goes into the encoder.
CLOCK = (
    "scale=32:2,settb=1/1000,setpts=RTCTIME/1000,geq=lum='255*mod(floor(T*1000/pow(2,X)),2)':cb=128:cr=128,"
    "setpts=N/15/TB,scale=320:180:flags=neighbor"
)


class StreamController:
    """The encoder of `show`. `picture` are arguments of Encoder; without them the video is CLOCK."""

    def __init__(self, school, show, **picture):
        self.school, self.show, self.encoder = school, show, None
        self.picture = picture or {"more": ("-vf", CLOCK, "-r", "15")}

    def start_encoder(self):
        """Goes live, too. Returns when the origin took the encoder, in ms since 1970."""
        started_at = time.time()
        self.encoder = Encoder(ingest_url(self.school, self.show), **self.picture)
        taken_at = eventually(
            120,
            "the encoder is taken",
            lambda: self.school.world.sql(
                "select extract(epoch from encoder_connected_at)::float8 * 1000 from stage.streams "
                "where show_id = %s and encoder_id is not null and encoder_connected_at > to_timestamp(%s)",
                self.show["show_id"],
                started_at,
            ),
        )[0][0]
        Studio(self.school, self.show).start()
        return taken_at

    def kill_encoder(self):
        if self.encoder:
            self.encoder.kill()

    def end(self):
        go_live(self.school, self.show, "ended")
        self.kill_encoder()

    def browse(self, script, actions, **params):
        """As School.browse. The script may call the three methods above and the functions in `actions` by name."""
        actions = {"start_encoder": self.start_encoder, "kill_encoder": self.kill_encoder, "end": self.end, **actions}
        with serve_callbacks(actions) as url:
            try:
                return self.school.browse(script, backstage=url, path=f"/live/{self.show['show_id']}", **params)
            finally:
                self.kill_encoder()


def refund(world, ticket_id):
    """The seller issues a full refund, since a viewer who has watched can't return the ticket."""
    ((order,),) = world.sql("select order_id::text from tickets.tickets where ticket_id = %s", ticket_id)
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "500", "reason": "asked for"})
