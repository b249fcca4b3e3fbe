"""Hands the emptied queues of a finished test to the next one. Making and deleting a system's quorum queues costs
the broker four seconds of processor time, and a run has some sixty systems.

TEST_SPARE_QUEUES names a folder that lives no longer than the broker; without it every system gets new queues.
The folder has a file for each spare set, named `<kind>.<time>.<prefix>`. Deleting the file claims the set."""
import contextlib
import os
import pathlib
import tempfile
import time

MAX_SPARE_SETS = 4  # idle queues cost the broker processor time, too
_OF_PREFIX = 'string:prefix(element(4, {}), <<"{}.">>) =/= nomatch'


def queues_of(prefix):
    """An Erlang list of the queues with this prefix."""
    return f'[Q || Q <- rabbit_amqqueue:list(<<"/">>), {_OF_PREFIX.format("amqqueue:get_name(Q)", prefix)}]'


@contextlib.contextmanager
def spare_queue_folder(remove_queues):
    """Sets TEST_SPARE_QUEUES for one run. The broker may outlive the run, so the sets that are left are removed."""
    with tempfile.TemporaryDirectory(prefix="spare-queues-") as folder:
        os.environ["TEST_SPARE_QUEUES"] = folder
        yield
        for file in pathlib.Path(folder).iterdir():
            remove_queues(file.suffix[1:])


class QueuePool:
    """`eval_on_broker` evaluates Erlang in the broker. `kind` identifies the build and the enabled modules."""

    def __init__(self, eval_on_broker, kind):
        self._eval_on_broker, self._kind = eval_on_broker, kind
        self._folder = pathlib.Path(os.environ["TEST_SPARE_QUEUES"]) if "TEST_SPARE_QUEUES" in os.environ else None
        self._as_declared = None

    def take(self):
        """The prefix of a set of empty queues, or None."""
        return next(self._claim(self._newest_first(f"{self._kind}.*")), None)

    def take_surplus(self):
        """The prefixes of the sets that have waited longest, beyond MAX_SPARE_SETS. The caller deletes them."""
        return list(self._claim(self._newest_first("*")[MAX_SPARE_SETS:]))

    def _newest_first(self, pattern):
        return sorted(self._folder.glob(pattern), key=lambda file: file.suffixes, reverse=True) if self._folder else []

    @staticmethod
    def _claim(files):
        for file in files:
            with contextlib.suppress(FileNotFoundError):  # another test was faster
                file.unlink()
                yield file.suffix[1:]

    def begin(self, prefix):
        """Call before any daemon starts. Purges once more, in case a retry was between two queues when the last test ended."""
        if self._folder:
            self._as_declared = self._purge(prefix)

    def return_to_pool(self, prefix):
        """False: the test has changed queues or bindings, or has left a consumer, and the caller deletes the queues."""
        if self._as_declared is None or self._purge(prefix) != self._as_declared:
            return False
        (self._folder / f"{self._kind}.{time.monotonic_ns():020}.{prefix}").touch()
        return True

    def _purge(self, prefix):
        """Returns a hash of the queues' names, counts of messages and consumers, and bindings."""
        return self._eval_on_broker(
            f"""Queues = lists:keysort(2, {queues_of(prefix)}), [{{ok, _}} = rabbit_amqqueue:purge(Q) || Q <- Queues],
            erlang:phash2([{{Name, rabbit_amqqueue:stat(Q), lists:sort(rabbit_binding:list_for_destination(Name))}}
                || Q <- Queues, Name <- [amqqueue:get_name(Q)]])."""
        )
