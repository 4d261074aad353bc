"""Another program in the trackers' consumer group."""

import subprocess

import confluent_kafka.admin

from group import kafka_admin, wait_for

CLIENT_ID = "export-job"
ONLY_READS = {"enable.auto.offset.store": "false"}  # kcat takes enable.auto.commit for the legacy property of a topic


class Stranger:
    """A `kcat -G`. Unless the properties name an assignor, it takes that of the group, which depends on librdkafka's version."""

    def __init__(self, group, properties):
        self.group, broker = group, group.settings["kafka"]["broker"]
        self.admin = confluent_kafka.admin.AdminClient({"bootstrap.servers": broker})
        properties = {"client.id": CLIENT_ID, **group.settings["kafka"]["properties"], **properties}
        if "partition.assignment.strategy" not in properties:
            properties["partition.assignment.strategy"] = wait_for(self.stable_groups, "a stable group")[0].protocol
        options = [f"-X{name}={value}" for name, value in properties.items()]
        self.process = subprocess.Popen(["kcat", "-b", broker, "-m", "60", "-E", *options, "-G", group.name, group.name],
                                        stdout=subprocess.DEVNULL)
        group.machines.append(self)  # so that it ends with a failed test
        wait_for(lambda: any(m.client_id == CLIENT_ID for g in self.stable_groups() for m in g.members), "kcat in the group")

    def stable_groups(self):
        try:
            return [each for each in self.admin.list_groups(self.group.name, timeout=60) if each.state == "Stable"]
        except confluent_kafka.KafkaException as failure:
            if failure.args[0].code() not in (kafka_admin.LOADING, kafka_admin.NO_COORDINATOR):  # a broker has just started
                raise
            return []

    def stop(self):
        assert self.process.poll() is None, "kcat has ended by itself"
        self.process.kill()  # its orderly end would wait for a Kafka that is down
        self.process.wait()
