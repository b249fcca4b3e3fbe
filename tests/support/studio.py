"""A stream as its studio sees it, for the tests of encoders."""
from support.world import eventually


class Studio:
    def __init__(self, school, show):
        self.world, self.id = school.world, show["show_id"]
        self.api, self.page = f"/v1/streams/{self.id}", f"/admin/events/{self.id}/live"

    def status(self):
        return self.world.gateway("GET", self.api)

    def run_action(self, action, expect=200):
        return self.world.gateway("POST", f"{self.api}/{action}", {}, expect=(expect,))

    def column(self, name):
        return self.world.sql(f"select {name} from stage.streams where show_id = %s", self.id)[0][0]

    def wait_for_state(self, state):
        eventually(120, f"the stream is {state}", lambda: self.column("state") == state)

    def start(self):
        """Clicks "Go live" as soon as an encoder has connected."""
        eventually(120, "an encoder has connected", lambda: self.column("encoder_id") is not None)
        self.run_action("start")

    def wait_for_encoder_stats(self, *findings):
        """Waits until the studio has exactly these findings, and a keyframe interval unless the video is at fault.
        Returns the statistics."""

        def is_judged():
            got = self.status()["encoder_statistics"]
            is_whole = got and (
                "video_codec" in findings
                or got["keyframe_seconds"]
                and (got["audio_codec"] != "AAC" or got["peak_db"] is not None)
            )
            return is_whole and got["findings"] == list(findings) and got

        return eventually(120, f"the studio finds {findings}", is_judged, every=0.3)

    def history(self):
        return [
            state
            for state, in self.world.sql(
                "select state from stage.stream_states where show_id = %s order by at", self.id
            )
        ]
