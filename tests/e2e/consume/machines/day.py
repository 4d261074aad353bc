"""One drawn day: a calm morning, episodes of two troubles in which a person acts, and an evening that repairs all.

The seed decides the setup, the troubles and the actions. The timing is that of real programs, so runs of a seed differ."""

import concurrent.futures
import contextlib
import json
import math
import os
import pathlib
import random
import shlex
import signal
import sys
import threading
import time

import judge
import troubles
from business import Backend, Shop
from desk_page import DeskPage
from diary import MAX_IN_FLIGHT, NOTICE_SECONDS, SKIPPED, TIMEOUT_SECONDS, Diary, Listing, Period, Post, Verdict, clock, moment_of
from group import BROKER, PARTITIONS, Group, Machine, cluster, comes_true, json_lines, wait_for
from person import ACTIONS, Person

CHANCES = {"group": 0.5, "keep_trying": 0.75, "max_rate": 0.3, "filter": 0.25, "no_answer": 0.45, "trace": 0.25,
           "busy": 0.4, "flawed": 0.6, "three_brokers": 0.12, "two_topics": 0.35, "command": 0.25, "late_refund": 0.5}
# Each of these has lots of its own, so that it does not change the rest of a seed's day.
OWN_CHANCES = {"event_keys": 0.35, "second_payments": 0.6, "second_reader": 0.4, "errors_with_200": 0.45,
               "rejecting_deployment": 0.4, "deleted_journal": 0.15, "lost_volume": 0.15}
LOSSES = {"deleted_journal", "lost_volume"}  # a day with one of these has a simpler judge
EPISODES = {False: 2, True: 3}  # by whether the run is long
STOP_CHANCE = 0.5  # of one more episode, in which partitions are unserved for minutes; only a long day has the time
AUTHORIZER = {"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found": "true"}
ALARM_SECONDS = {False: 10, True: 35}  # after which the person acts without an alarm
EVENING_SECONDS = 240
WINDOW_SECONDS = 80  # the rules on refusals judge a minute, and a watcher sees a refusal late


def draw(seed, is_long):
    """Returns the features of the setup, and the troubles and actions of each episode."""
    lots = random.Random(seed)
    setup = {feature for feature, chance in CHANCES.items() if lots.random() < chance}
    setup |= {feature for feature, chance in OWN_CHANCES.items() if random.Random(f"{feature} {seed}").random() < chance}
    if "trace" in setup:
        setup.discard("second_reader")  # a trace would take it for a service that has stopped
    if not is_long:
        setup.discard("three_brokers")
    if "keep_trying" not in setup:
        setup.discard("rejecting_deployment")  # wrong_rejections is the same then
    if "command" in setup:
        setup -= {"filter", "no_answer", "errors_with_200"}  # only an endpoint has these
    of_machines = troubles.OF_MACHINES + [troubles.broker_restart, troubles.named_broker_down] * 4 * ("three_brokers" in setup)
    episodes = []
    for _ in range(EPISODES[is_long]):
        one, other = lots.sample(troubles.ON_CALL, 2)
        if "no_answer" in setup and one is not troubles.payments_hang and lots.random() < 0.3:
            one, other = troubles.payments_hang, one
        episodes.append(([one, lots.choice([other, *of_machines])], lots.sample(ACTIONS, 5)))
    if "lost_volume" in setup:
        lots.choice(episodes)[0][1] = troubles.lost_volume
    if "errors_with_200" in setup:
        episodes.append(([troubles.errors_with_200, random.Random(seed).choice([troubles.backlog, *troubles.OF_MACHINES])], ["send_again"]))
    if "rejecting_deployment" in setup:
        own = random.Random(f"rejections {seed}")
        episodes.append(([troubles.rejecting_deployment, own.choice([troubles.backlog, *troubles.OF_MACHINES])], own.sample(ACTIONS, 2)))
    if is_long and lots.random() < STOP_CHANCE:
        pair = [lots.choice(list(troubles.STOPS)), lots.choice([lots.choice(troubles.ON_CALL), *troubles.OF_MACHINES])]
        episodes.insert(lots.randrange(len(episodes)), (pair, lots.sample(ACTIONS, 5)))
    if is_long and "no_answer" in setup and "group" not in setup:  # a colleague would repeat all orders since the last commit
        setup.add("rush")
        pair = [troubles.kafka_down_in_rush, lots.choice([troubles.backlog, troubles.maintenance, troubles.rollout, troubles.kill])]
        episodes.insert(0, (pair, lots.sample(ACTIONS, 5)))  # before a trouble has left an order that hangs or fails
    return setup, episodes


class Day(contextlib.ExitStack):
    def __init__(self, seed, is_long, keep_trying=None):
        super().__init__()
        self.seed, self.is_long, self.lots = seed, is_long, random.Random(f"machines {seed}")
        self.setup, self.episodes = draw(seed, is_long)
        if keep_trying:
            self.setup = self.setup - {"keep_trying"} if keep_trying == "off" else self.setup | {"keep_trying"}
        self.diary = Diary(is_alone="group" not in self.setup, is_idempotent="no_answer" not in self.setup,
                           has_loss=bool(self.setup & LOSSES))
        self.backend = Backend(self.diary)
        self.person = Person(self, random.Random(f"person {seed}"))
        self.pairs = set()  # of a trouble and an action
        self.absent = set()  # machines that nobody may start
        self.of_payments = []  # the machines of the second topic; the person reads the journal of the first one
        self.journals, self.services = [], []  # the options that two topics need
        self.has_kafka = True
        self.admin_address = BROKER
        self.at_desk = threading.Lock()
        self.is_over = threading.Event()

    # ---- the setup

    def open_group(self):
        """A day that disturbs Kafka has one of its own."""
        size = 3 if "three_brokers" in self.setup else 1
        if size == 1 and "rush" not in self.setup and not any(troubles.kafka_down in pair for pair, _ in self.episodes):
            return Group(self.backend)
        patient = {"broker.session.timeout.ms": 30000, "initial.broker.registration.timeout.ms": 180000,
                   "replica.lag.time.max.ms": 30000, "min.insync.replicas": min(size, 2)}
        self.cluster = self.enter_context(cluster.Cluster(os.path.abspath("kafka"), size, patient | AUTHORIZER))
        self.admin_address = f"127.0.0.1:{self.cluster.nodes[1].port}"  # kafka_down closes only the proxy
        return Group(self.backend, self.cluster.address, [[(p + i) % size + 1 for i in range(size)] for p in range(PARTITIONS)])

    def choose_settings(self, settings):
        settings["processor"].update(timeout_ms=TIMEOUT_SECONDS * 1000, connect_timeout_ms=TIMEOUT_SECONDS * 1000)
        if "command" in self.setup:
            words = [sys.executable, "-S", str(pathlib.Path(__file__).with_name("worker.py")), str(self.backend.server_port)]
            settings["processor"] = {"kind": "command", "command": shlex.join(words), "timeout_ms": TIMEOUT_SECONDS * 1000}
        settings["order"]["skip_statuses"] = SKIPPED
        settings["tracker"]["drain_timeout_ms"] = 3000
        settings["monitor"] = {"latency_warn_ms": 20000, "latency_crit_ms": 60000}  # for a busy machine
        if any(pair[0] in troubles.STOPS for pair, _ in self.episodes):  # its orders are late by minutes
            settings["monitor"] = {"latency_warn_ms": 1800000, "latency_crit_ms": 3600000}
        if "keep_trying" not in self.setup:
            settings["retry"] = {"keep_trying": "off"}
        if "max_rate" in self.setup:
            settings["processor"]["max_rate"] = "20/s"
        if "deleted_journal" in self.setup:
            settings["tracker"]["keep_mb"] = 2
        if "filter" in self.setup:
            settings["processor"]["body"] = "{id, step}"
        if "no_answer" in self.setup:
            settings["processor"]["statuses"] = {"no_answer": "reject"}
            settings["tracker"]["drain_timeout_ms"] = (TIMEOUT_SECONDS + 3) * 1000  # as the recipe for POST says
        if "rush" in self.setup:
            settings["processor"]["max_in_flight"] = MAX_IN_FLIGHT

    def install(self, machine):
        machine.lose_volume()
        settings = self.group.settings
        if machine is self.trace:
            trace = {"topics": {topic: {"id_path": "id", "status_path": "status"} for topic in self.topics},
                     "dead_letter_topics": {f"{topic}-dlq": {"source": topic} for topic in self.topics}}
            settings = {"kafka": {"broker": settings["kafka"]["broker"]}, "trace": trace}
        elif machine in self.of_payments:
            topic = self.topics[1]
            settings = settings | {"kafka": settings["kafka"] | {"topic": topic, "consumer_group": topic}, "dlq": {"topic": f"{topic}-dlq"}}
        (machine.folder / "config.yaml").write_text(json.dumps(settings))

    def add_second_topic(self):
        """Each consumer group has the name of its topic."""
        self.topics.append(f"{self.group.name}-payments")
        self.group.create_topic(self.topics[1])
        if self.diary.is_alone:
            self.of_payments = [Machine(self.group, "payments", PATH=os.defpath, TRACKER_ACTIONS_TOPIC="")]
        else:
            self.of_payments = [Machine(self.group, "payments", PROCESSOR_KIND="watch"), self.group.add(PATH=os.defpath)]
        self.machines += reversed(self.of_payments)
        self.journals = ["--events", "tracker.events", "--events", "../payments/tracker.events"]
        self.services = [word for topic in self.topics for word in ("--service", topic)]

    def build(self):
        self.group = self.enter_context(self.open_group())
        self.choose_settings(self.group.settings)
        self.topics = [self.group.name]
        if self.diary.is_alone:
            self.desk = self.group.add(PATH=os.defpath, TRACKER_ACTIONS_TOPIC="")
            self.trackers, self.machines = [self.desk], [self.desk]
        else:
            self.desk = self.group.watcher
            self.trackers = [self.group.add(PATH=os.defpath) for _ in range(2)]
            self.machines = [*self.trackers, self.desk]
        self.diary.posts = {machine.folder.name: Post() for machine in self.machines}
        if "two_topics" in self.setup:
            self.add_second_topic()
        self.shop = Shop(self.group, self.topics, self.diary, random.Random(f"shop {self.seed}"), "event_keys" in self.setup)
        self.callback(self.shop.reader.close)
        self.trace = Machine(self.group, "trace", TRACKER_ACTIONS_TOPIC="") if "trace" in self.setup else None
        for machine in self.machines:
            self.install(machine)
            self.start(machine)
        if self.trace:
            self.install(self.trace)
            self.trace.start(words=self.broker_option())
        self.page = self.enter_context(DeskPage(self.desk, self.journals, random.Random(f"page {self.seed}")))
        self.page.start()

    # ---- the machines

    def ask(self, *words):
        return self.desk.run("monitor", *self.journals, *words, is_shown=False)

    def broker_option(self):
        """A machine gets only one of three brokers, if it can start with that. The person's commands get all."""
        named = self.cluster.nodes[troubles.NAMED_BROKER] if "three_brokers" in self.setup else None
        return ["-b", named.address] if named and named.is_running() else []

    def start(self, machine):
        if machine.process or machine in self.absent:
            return
        print(clock(time.time()), "start", machine.folder.name)
        if post := self.diary.posts.get(machine.folder.name):
            post.starts.append(time.time())
        machine.start(words=self.broker_option())
        if self.has_kafka:
            machine.await_start()
        else:
            time.sleep(1)

    def stop(self, machine, how=signal.SIGTERM):
        print(clock(time.time()), how.name, machine.folder.name)
        period = Period(how.name)
        machine.stop(how)
        period.close()
        is_tracker = "PROCESSOR_KIND" not in machine.variables
        if is_tracker and how == signal.SIGKILL:
            self.diary.breaks.append(period)

    def restart(self, machine):
        self.stop(machine)
        self.start(machine)
        self.let_time_pass()

    def await_takeover(self):
        """The five rules would not notice partitions that only wait until a broker is back."""
        running, since = [tracker for tracker in self.trackers if tracker.process], time.time()

        def partitions_read(tracker):
            lines = [x for x in tracker.logged("tracker.metrics")[-1:] if moment_of(x["timestamp"]) > since]
            return sum(p["lag"] is not None for x in lines if "stalled_ms" not in x["metadata"] for p in x["metadata"]["partitions"])

        if running and self.has_kafka:
            wait_for(lambda: sum(map(partitions_read, running)) == PARTITIONS, "the reading of all partitions")

    # ---- what goes on all day

    def ask_verdict(self, machine):
        begin = time.time()
        done = self.ask("--json") if machine is self.desk else machine.run("monitor", "--json", is_shown=False)
        (report,) = json_lines(done)
        return Verdict.of(report, begin)

    def take_verdict(self, machine):
        with self.at_desk:
            verdict = self.ask_verdict(machine)
        self.diary.posts[machine.folder.name].verdicts.append(verdict)
        return verdict

    def watch_verdict(self):
        """A watcher does not look for unserved partitions, so a stop also needs the verdicts of the trackers."""
        while not self.is_over.wait(1.5):
            self.diary.verdicts.append(self.take_verdict(self.desk))
            if not self.diary.is_alone and any(stop.has(time.time()) for stop in self.diary.stops):
                for tracker in self.trackers:
                    self.take_verdict(tracker)

    def watch_page(self):
        while not self.is_over.wait(1.5):
            with self.at_desk:
                self.page.look(list(self.diary.orders))

    def keep_trading(self):
        while "busy" in self.setup and not self.is_over.wait(0.7) and not self.backend.is_evening:
            self.shop.trade(3)

    def let_time_pass(self):
        time.sleep(self.lots.choice([0, 0.3, 1, 4]))

    # ---- the course of the day

    def is_drained(self):
        """True if each record in Kafka has had its turn, apart from the orders of a poison pill."""
        self.group.producer.flush(60)
        events = self.diary.events()
        self.shop.look_into_kafka()
        blocked = set() if self.backend.is_evening else {event.order for event in events if event.flaw == 500}
        return all(e.is_stored or len(e.letters) > len(e.copies) or e.status == SKIPPED or e.order in blocked for e in events)

    def open_shop(self):
        self.shop.sell(12)
        wait_for(lambda: len(self.person.rows("SELECT id FROM orders")) >= 12, "the first orders")
        self.first_line = self.desk.lines("tracker.events")[:1]
        if "second_payments" in self.setup:
            self.shop.second_payment_share = 0.3
        if "second_reader" in self.setup:
            self.shop.add_reader()

    def morning(self):
        self.diary.healthy.append(Period("the morning"))
        if not self.diary.is_alone:
            self.restart(self.trackers[0])
        self.shop.trade(6)
        self.await_healthy_verdicts()

    def await_healthy_verdicts(self):
        period = self.diary.healthy[-1]
        wait_for(lambda: sum(map(period.covers, self.diary.verdicts)) >= 2, f"verdicts in {period.what}")

    def await_notice(self, stop):
        """The person on call acts when an alarm names the cause, but not before the fourth rule has verdicts to judge."""
        self.shop.sell(2 * PARTITIONS)
        posts = self.diary.posts.values()
        assert comes_true(lambda: all(len(judge.unserved_verdicts(self.diary, stop, post)) >= 3 for post in posts),
                          2 * NOTICE_SECONDS), f"no order waits because of {stop.what}"
        comes_true(lambda: judge.is_named(self.diary, stop), ALARM_SECONDS[self.is_long])

    def begin(self, trouble):
        """Returns a function that ends it."""
        if trouble not in troubles.HARMLESS:
            self.diary.healthy[-1].close()
        period, course = Period(trouble.__name__), trouble(self)
        print(clock(period.begin), "---", period.what)
        self.diary.troubles.append(period)
        if trouble in troubles.OF_KAFKA:
            self.diary.breaks.append(period)
        next(course)
        if trouble in troubles.OUTAGES:
            period.text = troubles.OUTAGES[trouble]
            self.diary.outages.append(period)
            comes_true(lambda: judge.alarm_of(self.diary, period), ALARM_SECONDS[self.is_long])
        if trouble in troubles.STOPS:
            period.text = troubles.STOPS[trouble]
            self.diary.stops.append(period)
            self.await_notice(period)

        def end():
            period.close()
            print(clock(period.end), "--- the end of", period.what)
            next(course, None)

        return end

    def list_failures(self):
        listing = Listing("failures")
        done = self.ask("failures", "--json")
        listing.close()
        listing.rows = json_lines(done)
        if done.returncode == 0:  # a new volume may have no journal yet
            self.diary.listings.append(listing)

    def episode(self, pair, actions):
        ends = [self.begin(trouble) for trouble in pair]
        for action in actions:
            self.let_time_pass()
            self.shop.trade(3)
            if getattr(self.person, action)():
                self.pairs.update((trouble.__name__, action) for trouble in pair)
        if "pause" in actions:
            ends.append(self.person.resume)
        self.list_failures()
        for end in self.lots.sample(ends, len(ends)):
            self.let_time_pass()
            end()
            self.person.office.insist()

    def between_episodes(self):
        for _ in range(3):
            comes_true(self.is_drained, 2)
            self.shop.trade(8)
        if "deleted_journal" in self.setup:
            self.shop.sell(30, size=40000)  # as much journal as weeks of orders

    def take_stock(self):
        self.list_failures()
        self.shop.look_into_kafka()
        self.diary.last_verdict = self.ask_verdict(self.desk)
        self.diary.refusals = self.person.rows("SELECT * FROM refusals")
        self.diary.statuses = self.person.rows("SELECT id, status FROM orders")
        for refund in self.diary.refunds():
            refund.too_late = {event["status"] for event in self.page.events_of(refund.order) if event.get("despite_give_up")}

    def is_settled(self):
        if not self.person.office.insist():
            return False
        if not self.is_drained():
            self.person.retry_now()
            return False
        self.list_failures()
        if not self.person.work_off_inbox():
            return False
        self.take_stock()
        rules = [judge.nothing_is_lost] if self.diary.has_loss else [judge.nothing_is_lost, judge.inbox_is_whole, judge.repair_ends_all]
        return all(breach.exception for rule in rules for breach in rule(self.diary))

    def settles(self):
        """On a slow machine, a hundred orders that each need a look take minutes. So the person goes on while the inbox shrinks."""
        before = math.inf
        while (left := len(self.person.open_refusals())) < before:
            if comes_true(self.is_settled, EVENING_SECONDS):
                return True
            before = left
        assert self.person.office.insist(), "a healthy shop does not confirm a refund"
        self.take_stock()
        return False

    def evening(self):
        print(clock(time.time()), "--- the evening")
        self.backend.is_evening = True
        if not self.settles():
            return
        refused = [at for event in self.diary.events() for at, _ in event.letters]
        self.diary.healthy.append(Period("the night", max([time.time(), *(at + WINDOW_SECONDS for at in refused)])))
        self.person.send_all()  # has the inbox missed something?
        if "late_refund" in self.setup:
            self.person.refund_new()
        self.shop.trade(8)
        if self.settles() and self.is_long:
            self.await_healthy_verdicts()

    def play(self):
        self.build()
        self.open_shop()
        pool = self.enter_context(concurrent.futures.ThreadPoolExecutor())
        self.callback(self.is_over.set)
        threads = [pool.submit(self.watch_verdict), pool.submit(self.watch_page), pool.submit(self.keep_trading)]
        self.morning()
        if "flawed" in self.setup:
            self.diary.healthy[-1].close()
            self.shop.flawed_share = 0.15
            self.shop.sell(2, flaw=422)
        for pair, actions in self.episodes:
            self.episode(pair, actions)
            self.between_episodes()
        self.evening()
        self.diary.has_forgotten = self.desk.lines("tracker.events")[:1] != self.first_line
        self.is_over.set()
        for thread in threads:
            thread.result()
        self.page.assert_shares_store()
        self.page.stop()
        for machine in filter(None, [*self.machines, self.trace]):
            assert machine.process.poll() is None, f"{machine.folder} has ended by itself"
            machine.stop()  # a sanitizer looks for leaks only then
