"""The person on call, who follows the manual, and uses the plain redrive.

An action returns whether it has found something to act on."""

import os
import re
import shlex
import time

from back_office import BackOffice
from diary import ENDINGS, SKIPPED, Decision, Period, clock
from group import comes_true, json_lines

ACTIONS = ["pause", "refund", "refund_new", "dismiss", "give_up", "retry_now", "send_again", "take_back"]
OTHER_SETTINGS = ["-c", "../payments/config.yaml"]


class Person:
    def __init__(self, day, lots):
        self.day, self.diary, self.lots = day, day.diary, lots
        self.pause_period = None
        self.decisions = []  # the order and the words of a command that takes one back
        self.office = BackOffice(self)

    def type(self, *words, at=None, is_impatient=False):
        command = Period(shlex.join(words))
        print(clock(command.begin), end=" ")
        done = (at or self.day.desk).run(*words, is_impatient=is_impatient)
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
        if "--send readers" in output:
            output = self.type(*words, "--send", "readers", at=at).stdout
        if "-c FILE selects other settings" in output and "--events" in words:
            output += self.type(*words, *OTHER_SETTINGS).stdout
        return output

    def send(self, places, *options):
        selection = [word for place in places for word in ("--refusal", place)]
        self.send_after_repair(["producer", *self.day.journals, "--redrive", *options, *selection])

    def send_all(self):
        for settings in [[], OTHER_SETTINGS][:len(self.day.topics)]:
            self.type("producer", *settings, *self.day.journals, "--redrive")

    def rows(self, query):
        """A monitor without a journal has none."""
        done = self.day.ask("sql", query, "--json")
        return json_lines(done)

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
            # The list may be older than a redrive. The command then says that it comes too late.
            is_late = row["state"] == "sent again" or f"too late for {row['order_id']}:" in done.stdout
            for event in self.diary.orders[row["order_id"]]:
                if row["record"] in event.places:
                    event.settled.append(Decision("dismissed", dismissed, may_be_late=is_late))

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
        return [[os.path.basename(program), *words] for program, *words in commands if "closed" not in words]

    def send_again(self):
        """A colleague may see the refusals in the trace first."""
        machine = self.lots.choice([self.day.desk, self.day.desk, self.day.trace or self.day.desk])
        commands = self.printed_redrives(machine)
        if commands:
            self.redrive(self.lots.choice(commands), at=machine)
        return bool(commands)

    def event_of(self, refusal):
        return next(event for event in self.diary.orders[refusal["order_id"]] if refusal["record"] in event.places)

    def is_unwanted(self, refusal):
        """The manual leaves two kinds to a person: an outdated event, and one that the shop has written again."""
        event = self.event_of(refusal)
        events = self.diary.orders[event.order]
        has_moved_on = any(later.status != event.status for later in events[events.index(event):])
        return event.is_corrected or (refusal["is_outdated"] and has_moved_on)

    def pass_forgotten(self, output):
        """Follows a redrive's advice for the events that follow or repeat one which the journal has forgotten."""
        held = re.findall(r"(?:an earlier event of the order is held back|nobody has agreed to the warnings above)\n((?: .*\n)+)", output)
        if held and "older than the remaining journal files" in output:
            self.send(re.findall(r"\S+ @\d+", "".join(held)))

    def send_after_repair(self, command):
        """Follows a redrive's advice for an event that was sent too often before its cause was repaired."""
        output = self.redrive(command)
        if limits := re.findall(r"add --max-replays (\d+)", output):
            output += self.redrive([*command, "--max-replays", max(limits, key=int)])
        return output

    def decide_about_ending(self, refusal):
        """A refund has given it up. Some handlers need such an event, and others would refund twice."""
        if self.lots.random() < 0.5:
            self.dismiss_all([refusal])
            return
        for period in self.event_of(refusal).settled:
            period.close()
        self.send([refusal["record"]], "--send", "closed,booked,unconfirmed")

    def look_up_doubtful(self):
        """Follows the advice for an order with a doubt: what the endpoint has is dismissed, and the rest is sent."""
        refusals = [row for row in self.open_refusals() if row["state"] == "refused"]
        self.day.shop.look_into_kafka()
        for order in sorted({row["order_id"] for row in refusals}):
            story = self.day.ask("--order", order).stdout
            own = [row for row in refusals if row["order_id"] == order]
            statuses = [event.status for event in self.diary.orders[order]]
            is_twin = any(statuses.count(row["status"]) > 1 for row in own)
            endings = [row for row in own if row["status"] in ENDINGS and "--send closed" in story]
            if not (endings or is_twin or "look the order up" in story) or any(map(self.is_unwanted, own)):
                continue
            if booked := [row for row in own if self.event_of(row).is_stored]:
                self.dismiss_all(booked)
            elif missing := [row["record"] for row in own if row not in endings]:
                self.send(missing, "--send", "booked,unconfirmed" + ",twin,outdated" * is_twin)
            else:
                self.decide_about_ending(endings[0])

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
