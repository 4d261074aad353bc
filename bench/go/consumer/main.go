// Consumer is what a user would write instead of the tracker:
//
//	consumer [-reconnect CURVE] BROKER TOPIC URL COUNT
//
// It posts the first COUNT records of partition 0 to URL. It keeps no sequence, writes no journal
// and commits nothing, so its rate with a slow endpoint is an upper limit for the tracker's.
package main

import (
	"bytes"
	"crypto/tls"
	"flag"
	"log"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

const (
	inFlight  = 64 // the default of processor.max_in_flight
	readAhead = 1000
)

// read sends the values of the first count records to the channel, and closes it.
func read(broker, topic string, count int, values chan<- []byte) {
	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers":  broker,
		"group.id":           "bench-go",
		"enable.auto.commit": false,
		// By default, a full queue stops the fetches for a second, in which it can run empty.
		"fetch.queue.backoff.ms": 10,
	})
	if err != nil {
		log.Fatal(err)
	}
	err = consumer.Assign([]kafka.TopicPartition{{Topic: &topic, Offset: kafka.OffsetBeginning}})
	if err != nil {
		log.Fatal(err)
	}
	for i := 0; i < count; i++ {
		record, err := consumer.ReadMessage(time.Minute)
		if err != nil {
			log.Fatal(err)
		}
		values <- record.Value
	}
	close(values)
}

// post ends the program at the first failure, since the rate would be worthless.
func post(client *http.Client, url string, values <-chan []byte) {
	for value := range values {
		response, err := client.Post(url, "application/json", bytes.NewReader(value))
		if err != nil {
			log.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != http.StatusOK {
			log.Fatalf("%s answered %s", url, response.Status)
		}
	}
}

func main() {
	curve := flag.Uint("reconnect", 0, "connect for each order, with the key exchange that has this number in TLS")
	flag.Parse()
	if flag.NArg() != 4 {
		log.Fatal("usage: consumer [-reconnect CURVE] BROKER TOPIC URL COUNT")
	}
	broker, topic, url := flag.Arg(0), flag.Arg(1), flag.Arg(2)
	count, err := strconv.Atoi(flag.Arg(3))
	if err != nil {
		log.Fatal(err)
	}

	// By default, the client keeps only two idle connections and closes the others.
	transport := &http.Transport{MaxIdleConnsPerHost: inFlight}
	if *curve != 0 {
		// Like the tracker, it then speaks HTTP/1.1 and resumes its TLS sessions.
		transport.DisableKeepAlives = true
		transport.TLSClientConfig = &tls.Config{
			ClientSessionCache: tls.NewLRUClientSessionCache(0),
			CurvePreferences:   []tls.CurveID{tls.CurveID(*curve)},
		}
	}
	client := &http.Client{Transport: transport}
	values := make(chan []byte, readAhead)
	var workers sync.WaitGroup
	for i := 0; i < inFlight; i++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			post(client, url, values)
		}()
	}
	read(broker, topic, count, values)
	workers.Wait()
}
