"""Programs that were written for a release find its classes, methods, arguments and defaults."""

import unittest
from pathlib import Path

import interface

RELEASES = Path(__file__).resolve().parents[3] / "system-tests/releases"


class ReleasedTest(unittest.TestCase):
    def test_everything_that_a_release_offered_is_there(self) -> None:
        # The first two releases had no Python library.
        commits = (RELEASES / "list").read_text().split()[2:]
        files = [RELEASES / commit / "python-client.txt" for commit in commits]
        released = {fact for file in files for fact in file.read_text().splitlines()}
        self.assertIn("Keys.put", released)
        self.assertEqual(sorted(released - interface.facts()), [])
