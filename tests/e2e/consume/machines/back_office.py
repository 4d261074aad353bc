"""Refunds orders, and runs the commands that the monitor then prints."""

import math
import random
import re
import shlex
import time

import troubles
from diary import Decision, Refund, moment_of
from group import json_lines

CHANCES = {"is_announced": 0.8, "is_backdated": 0.6, "is_repeated": 0.3, "is_early": 0.4}


class BackOffice:
    def __init__(self, person):
        self.person, self.day, self.diary = person, person.day, person.diary
        self.unconfirmed = {}  # the commands that each Refund still needs

    def draws(self, refund, trait):
        """The result does not depend on how often a command had to be repeated."""
        number = self.diary.refunded.index(refund.order)
        return random.Random(f"{trait} {self.day.seed} {number}").random() < CHANCES[trait]

    def expects_confirmation(self):
        """Otherwise --refund would wait for a minute, and the trouble would last for that long, too."""
        present = {period.what for period in self.diary.troubles if period.end == math.inf}
        of_handler = {trouble for trouble, part in troubles.OUTAGES.items() if part == "handler"}
        return present <= {trouble.__name__ for trouble in troubles.HARMLESS | of_handler}

    def command(self, refund):
        return ["monitor", *self.day.journals, "--refund", refund.order, "--note", "refunded"]

    def follow(self, refund, commands):
        """Runs the commands, and those that they print. Returns the ones that have to be repeated."""
        commands, failed = list(commands), []
        for words in commands:
            done = self.person.type(*words, *["--json"] * ("--json" not in words), is_impatient=not self.expects_confirmation())
            refund.text += done.stdout
            begin = self.diary.commands[-1].begin
            refund.results += [(begin, result) for result in json_lines(done)]
            printed = [shlex.split(line) for line in re.findall(r"^  (monitor .*--refund .*)", done.stdout, re.M)]
            printed = [each for each in printed if "--new-since" not in each]  # that is only for a new refund
            commands += [each for each in printed if each not in commands]
            if done.returncode == 1 and (words in printed or not printed):
                failed.append(words)
        return failed

    def note_closing(self, refund):
        rows = self.person.rows(f"SELECT time FROM actions WHERE action = 'closed' AND order_id = '{refund.order}'")
        refund.closed = min([refund.closed, *(moment_of(row["time"]) for row in rows)])
        if rows:
            self.person.decisions.append((refund.order, "--unclose"))

    def note_confirmation(self, refund):
        refund.confirmed = time.time()
        for event in self.diary.orders[refund.order]:
            if event.written < refund.begin:
                event.settled.append(Decision("given up", may_be_late=refund.may_be_booked))

    def pursue(self, refund, commands):
        failed = self.follow(refund, commands)
        if not failed:
            self.note_confirmation(refund)
        else:
            self.unconfirmed[refund] = failed
        if not refund.is_closed:
            self.note_closing(refund)
        if refund.is_closed and self.draws(refund, "is_announced"):
            has_bounds = not failed and "if its timestamp is old" not in refund.text
            self.day.shop.announce_refund(refund.order, is_backdated=has_bounds and self.draws(refund, "is_backdated"))

    def refund(self, order):
        self.day.shop.forget(order)
        self.diary.refunded.append(order)
        refund = Refund(order)
        if self.draws(refund, "is_early"):
            self.day.shop.announce_refund(order, is_backdated=False)
            refund.begin = time.time()
        for event in self.diary.orders[order]:
            event.refund = refund
        self.pursue(refund, [self.command(refund)])
        if self.draws(refund, "is_repeated") and refund.is_confirmed:
            self.follow(refund, [self.command(refund)])  # as after a crash of the back office

    def insist(self):
        """Returns True if each refund is confirmed."""
        for refund in list(self.unconfirmed):
            commands = self.unconfirmed.pop(refund)
            if not refund.is_taken_back:
                self.pursue(refund, commands)
        return not self.unconfirmed
