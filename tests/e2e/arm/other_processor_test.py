"""Opens the recording that another guest of guest_test.py has left."""
import unittest

from core_test import ArmCase


class Tests(ArmCase):
    def test_saved_without_keys(self):
        """Its return addresses have no signatures, so this processor must not check them."""
        self.expect_returns("--yes")

    def test_saved_with_another_cipher(self):
        printed = self.script("replay; wait; expect print steps = 4", "open", self.results / "signed.stopline", "--yes")
        self.assertIn("this processor lacks pointer authentication with its maker's cipher", printed)


if __name__ == "__main__":
    unittest.main()
