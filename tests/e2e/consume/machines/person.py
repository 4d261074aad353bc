"""The person on call, who follows the manual and presses Enter at each question.

An action returns whether it has found something to act on."""

import json
import os
import re
import shlex
import time

from back_office import BackOffice
from diary import SKIPPED, Period, clock
from group import comes_true

ACTIONS = ["pause", "refund", "refund_new", "dismiss", "give_up", "retry_now", "send_again", "take_back"]
OTHER_SETTINGS = ["-c", "../payments/config.yaml"]


class Person:
    def __init__(self, day, lots):
        self.day, self.diary, self.lots = day, day.diary, lots
        self.pause_period = None
        self.decisions = []  # the order and the words of a command that takes one back
        self.office = BackOffice(self)

    def type(self, *words, at=None):
        command = Period(shlex.join(words))
        print(clock(command.begin), end=" ")
        done = (at or self.day.desk).run(*words)
        command.close()
        command.text = done.stdout
        self.diary.commands.append(command)
        statuses = (0, 1, 3) if "--refund" in words else (0, 1)  # 3 is a confirmed refund that needs a look
        assert done.returncode in statuses, f"{command.what} has ended with {done.returncode}"
        return done

    def monitor(self, *words):
        return self.type("monitor", *self.day.journals, *words)

    def redrive(self, words, at=None):
        """Returns the output. A redrive that finds nothing advises other settings, which the second topic needs."""
        output = self.type(*words, at=at).stdout
        if "-c FILE selects other settings" in output and "--events" in words:
            output += self.type(*words, *OTHER_SETTINGS).stdout
        return output

    def send(self, places, *options):
        selection = [word for place in places for word in ("--refusal", place)]
        self.redrive(["producer", *self.day.journals, "--redrive", "--skip-outdated", *options, *selection])

    def send_all(self):
        for settings in [[], OTHER_SETTINGS][:len(self.day.topics)]:
            self.type("producer", *settings, *self.day.journals, "--redrive", "--ask")

    def rows(self, query):
        """A monitor without a journal has none."""
        done = self.day.ask("sql", query, "--json")
        return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]

    def open_refusals(self):
        return self.rows("SELECT * FROM refusals WHERE is_open")

    def pause(self):
        if self.monitor("--pause", "30m", *self.day.services).returncode == 0 and not self.pause_period:
            self.pause_period = Period("a confirmed pause")
            self.diary.pauses.append(self.pause_period)
        return True

    def resume(self):
        if self.pause_period:
            self.pause_period.close()
        self.pause_period = None
        self.monitor("--resume", *self.day.services)

    def refund(self):
        """The customer who calls is one who waits, if there is any."""
        known = [events for events in list(self.diary.orders.values()) if events[0].is_stored and events[0].order not in self.diary.refunded]
        waiting = [events for events in known if not events[-1].is_stored and events[-1].status != SKIPPED]
        self.office.refund(self.lots.choice(waiting or known)[0].order)
        return True

    def refund_new(self):
        """No journal has the order if a trouble holds it back. Otherwise the backend is just storing its payment."""
        payment = self.day.shop.sell_paid(is_slow=True)
        comes_true(lambda: payment.requests, 1)
        self.office.refund(payment.order)
        return True

    def dismiss(self):
        refusals = self.open_refusals()
        if refusals:
            self.dismiss_all([self.lots.choice(refusals)])
        return bool(refusals)

    def dismiss_all(self, refusals):
        done = self.monitor("--dismiss", *(word for row in refusals for word in ("--refusal", row["record"])))
        self.diary.dismissed += [row["record"] for row in refusals]
        if done.returncode != 0:
            return
        dismissed = time.time()
        if self.day.has_kafka:
            self.day.shop.look_into_kafka()
        for row in refusals:
            self.decisions.append((row["order_id"], "--reopen"))
            for event in self.diary.orders[row["order_id"]]:
                if row["record"] in event.places:
                    event.settled.append(Period("dismissed", dismissed, text=row["state"]))

    def take_back(self):
        if not self.decisions:
            return False
        order, option = self.decisions.pop(self.lots.randrange(len(self.decisions)))
        done = self.monitor(option, "--order", order)
        events = self.diary.orders[order]
        periods = [period for event in events for period in event.settled]
        if option == "--unclose" and f"{order} unclosed" in done.stdout:  # even if no tracker confirms it
            periods = [period for period in periods if period.what == "given up"]
            events[0].refund.is_taken_back = True
        elif done.returncode == 0:
            self.diary.dismissed = [place for place in self.diary.dismissed if not any(place in event.places for event in events)]
        else:
            return False
        for period in periods:
            period.end = min(period.end, self.diary.commands[-1].begin)
        return True

    def give_up(self):
        retrying = self.rows("SELECT order_id FROM events WHERE outcome = 'retrying'")
        if retrying:
            self.monitor("--give-up", "--order", self.lots.choice(retrying)["order_id"])
        return bool(retrying)

    def retry_now(self):
        self.monitor("--retry-now", *self.day.services)
        return True

    def printed_redrives(self, machine):
        journals = self.day.journals if machine is self.day.desk else []
        inbox = machine.run("monitor", *journals, "refused", "--by-cause", is_shown=False).stdout
        commands = [shlex.split(line) for line in re.findall(r"^ +send again +(\S*producer .*)", inbox, re.M)]
        return [[os.path.basename(program), *words] for program, *words in commands]

    def send_again(self):
        """A colleague may see the refusals in the trace first."""
        machine = self.lots.choice([self.day.desk, self.day.desk, self.day.trace or self.day.desk])
        commands = self.printed_redrives(machine)
        if commands:
            self.redrive(self.lots.choice(commands), at=machine)
        return bool(commands)

    def is_unwanted(self, refusal):
        """The manual leaves two kinds to a person: an outdated event, and one that the shop has written again."""
        same = [event for event in self.diary.orders[refusal["order_id"]] if event.status == refusal["status"]]
        is_outdated = refusal["is_outdated"] and same[-1] is not self.diary.orders[refusal["order_id"]][-1]
        return is_outdated or refusal["record"] not in same[-1].places

    def pass_forgotten(self, output):
        """Follows a redrive's advice for the events that follow or repeat one which the journal has forgotten."""
        held = re.findall(r"(?:an earlier event of the order is held back|not agreed to send such records)\n((?: .*\n)+)", output)
        if held and "older than the remaining journal files" in output:
            self.send(re.findall(r"\S+ @\d+", "".join(held)), "--ask")

    def send_after_repair(self, command):
        """Follows a redrive's advice for an event that was sent too often before its cause was repaired."""
        output = self.redrive(command)
        if limits := re.findall(r"add --max-replays (\d+)", output):
            output += self.redrive([*command, "--max-replays", max(limits, key=int)])
        return output

    def look_up_doubtful(self):
        """Follows the advice for the orders that may be booked: what the endpoint has is dismissed, and the rest is sent."""
        refusals = [row for row in self.open_refusals() if row["state"] == "refused"]
        for order in sorted({row["order_id"] for row in refusals}):
            if "look the order up" not in self.day.ask("--order", order).stdout:
                continue
            stored = {event.status for event in self.diary.orders[order] if event.is_stored}
            own = [row for row in refusals if row["order_id"] == order]
            if booked := [row for row in own if row["status"] in stored]:
                self.dismiss_all(booked)
            if missing := [row for row in own if row["status"] not in stored]:
                self.send(row["record"] for row in missing)

    def work_off_inbox(self):
        """Returns True if it was empty."""
        refusals = self.open_refusals()
        self.day.shop.look_into_kafka()
        if refusals:
            for command in self.printed_redrives(self.day.desk):
                self.pass_forgotten(self.send_after_repair(command))
        if unwanted := [row for row in refusals if row["state"] == "refused" and self.is_unwanted(row)]:
            self.dismiss_all(unwanted)
        if refusals:
            self.look_up_doubtful()
        return not refusals
