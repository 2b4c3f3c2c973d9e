"""The window on an X server without shared memory. The argument names one test."""
import os
import unittest

from remote_window import RemoteWindow
from support import BUILD, Case

WINDOW_BYTES = 1440 * 920 * 4


class Tests(Case):
    def setUp(self):
        super().setUp()
        self.remote = self.enterContext(RemoteWindow())
        self.remote.open(os.environ.get("STOPLINE_TEST_PROGRAM", self.stopline), BUILD / "demo/rows")

    def expect_silence(self, state):
        self.assertTrue(self.remote.await_silence(seconds=10), state)

    def test_idle_window_sends_nothing(self):
        self.remote.tool("xdotool", "mousemove", "--window", self.remote.window, 300, 200, "click", 1)
        self.expect_silence("a caret in the source")
        self.remote.take_traffic()
        self.remote.press("ctrl+f")
        self.expect_silence("a caret in a field")
        self.assertGreater(self.remote.take_traffic()[0], 0)
        self.remote.do("rollback")
        self.expect_silence("in the past")

    def test_only_changed_pixels_are_sent(self):
        remote = self.remote
        self.expect_silence("at a breakpoint")
        remote.take_traffic()
        remote.press("F10")
        self.expect_silence("after a step")
        self.assertIn(remote.take_traffic()[0], range(1, WINDOW_BYTES))
        point = f"mousemove --window {remote.window}"
        for action in ("key F10", f"{point} 300 300 click --repeat 3 5", "key alt+Left",
                       f"windowsize {remote.window} 1301 503", f"{point} 900 190 click --repeat 2 5 click 4",
                       "key alt+End"):
            remote.tool("xdotool", *action.split(), "mousemove", 9999, 9999)
            self.assertTrue(remote.await_silence(seconds=5), action)
            remote.do(f"screenshot {self.pictures()}/painted")
            self.assertEqual(remote.stale_pixels(remote.window, self.pictures() / "painted.png"), 0, action)


unittest.main()
