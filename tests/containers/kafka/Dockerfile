# The stand-in for the Kafka image of docker-compose.yaml: Apache Kafka, with what the Compose file relies on. That is a
# user who is not root, no entry point, kafka-storage, and the command run.
ARG BASE
FROM $BASE
RUN apt-get -q update && apt-get -q -y --no-install-recommends install default-jre-headless
RUN install -d -o 1000 /etc/kafka /var/lib/kafka/data
COPY --from=jars *.jar /opt/kafka/
COPY --chmod=755 kafka-storage /usr/bin/
COPY --chmod=755 run /etc/confluent/docker/
USER 1000
CMD ["/etc/confluent/docker/run"]
