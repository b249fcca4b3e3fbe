"""Work that runs beside a test."""
import concurrent.futures
import threading


def in_background(function, *arguments):
    """Returns the call's future. Unlike an executor's thread, this one cannot keep a failed test from ending."""
    future = concurrent.futures.Future()

    def run():
        try:
            future.set_result(function(*arguments))
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future
