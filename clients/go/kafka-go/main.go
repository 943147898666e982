// SPDX-License-Identifier: Apache-2.0

// kafka-go: the checks of clients/README.md. Its writer has no transactions.
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"log"
	"math/rand"
	"os"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/scram"
)

const count = 500

func must(err error, what string) {
	if err != nil {
		log.Fatalf("kafka-go: %s: %v", what, err)
	}
}

func main() {
	log.SetFlags(0)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	transport := &kafka.Transport{}
	dialer := &kafka.Dialer{Timeout: 10 * time.Second, DualStack: true}
	if user := os.Getenv("CLIENT_USER"); user != "" {
		login, err := scram.Mechanism(scram.SHA512, user, os.Getenv("CLIENT_PASSWORD"))
		must(err, "login")
		transport.SASL, transport.TLS = login, &tls.Config{}
		dialer.SASLMechanism, dialer.TLS = login, &tls.Config{}
	}
	client := &kafka.Client{Addr: kafka.TCP(os.Args[1]), Transport: transport}
	for _, codec := range []kafka.Compression{0, kafka.Gzip, kafka.Snappy, kafka.Lz4, kafka.Zstd} {
		run(ctx, codec, client, dialer)
	}
	topic := createTopic(ctx, client)
	alter(ctx, client, topic)
	rebalance(ctx, dialer, topic)
	deleted, err := client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{topic}})
	must(err, "delete topic")
	must(deleted.Errors[topic], "delete topic")
}

func createTopic(ctx context.Context, client *kafka.Client) string {
	topic := fmt.Sprintf("kafka-go-%d", rand.Int63())
	created, err := client.CreateTopics(ctx, &kafka.CreateTopicsRequest{
		Topics: []kafka.TopicConfig{{Topic: topic, NumPartitions: 1, ReplicationFactor: -1}}})
	must(err, "create topic")
	must(created.Errors[topic], "create topic")
	return topic
}

func run(ctx context.Context, codec kafka.Compression, client *kafka.Client, dialer *kafka.Dialer) {
	broker := os.Args[1]
	topic := createTopic(ctx, client)
	start := time.Now().Add(-time.Hour).Truncate(time.Millisecond)
	var messages []kafka.Message
	for i := 0; i < count; i++ {
		messages = append(messages, kafka.Message{Key: []byte(fmt.Sprint(i)), Value: []byte(fmt.Sprintf("value %d", i)),
			Time: start.Add(time.Duration(i) * time.Second)})
	}
	writer := &kafka.Writer{Addr: kafka.TCP(broker), Topic: topic, Transport: client.Transport, Compression: codec,
		RequiredAcks: kafka.RequireAll, BatchSize: 50}
	must(writer.WriteMessages(ctx, messages...), "produce")
	must(writer.Close(), "close")

	group := "group-" + topic
	for from := 0; from < count; from += count / 2 {
		reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{broker}, Dialer: dialer, GroupID: group, Topic: topic,
			StartOffset: kafka.FirstOffset, MaxWait: 100 * time.Millisecond})
		for i := from; i < from+count/2; i++ {
			message, err := reader.FetchMessage(ctx)
			must(err, "fetch")
			if message.Offset != int64(i) || string(message.Value) != fmt.Sprintf("value %d", i) {
				log.Fatalf("kafka-go: %v: record differs: offset %d: %s", codec, message.Offset, message.Value)
			}
			if i == from+count/2-1 {
				must(reader.CommitMessages(ctx, message), "commit")
			}
		}
		must(reader.Close(), "close group")
	}
	offsets, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: group, Topics: map[string][]int{topic: {0}}})
	must(err, "committed offsets")
	if committed := offsets.Topics[topic][0].CommittedOffset; committed != count {
		log.Fatalf("kafka-go: committed %d", committed)
	}
	at, err := client.ListOffsets(ctx, &kafka.ListOffsetsRequest{Topics: map[string][]kafka.OffsetRequest{
		topic: {kafka.TimeOffsetOf(0, start.Add(100*time.Second))}}})
	must(err, "offset by time")
	if _, found := at.Topics[topic][0].Offsets[100]; !found {
		log.Fatalf("kafka-go: offset by time: %v", at.Topics[topic])
	}
}

func alter(ctx context.Context, client *kafka.Client, topic string) {
	added, err := client.CreatePartitions(ctx, &kafka.CreatePartitionsRequest{Topics: []kafka.TopicPartitionsConfig{{Name: topic, Count: 2}}})
	must(err, "add a partition")
	must(added.Errors[topic], "add a partition")
	_, err = client.AlterConfigs(ctx, &kafka.AlterConfigsRequest{Resources: []kafka.AlterConfigRequestResource{{
		ResourceType: kafka.ResourceTypeTopic, ResourceName: topic,
		Configs: []kafka.AlterConfigRequestConfig{{Name: "max.message.bytes", Value: "900000"}}}}})
	must(err, "alter config")
	described, err := client.DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{{
		ResourceType: kafka.ResourceTypeTopic, ResourceName: topic, ConfigNames: []string{"max.message.bytes"}}}})
	must(err, "describe config")
	if value := described.Resources[0].ConfigEntries[0].ConfigValue; value != "900000" {
		log.Fatalf("kafka-go: config: %s", value)
	}
}

func rebalance(ctx context.Context, dialer *kafka.Dialer, topic string) {
	join := func() *kafka.ConsumerGroup {
		member, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{ID: "group-" + topic, Brokers: []string{os.Args[1]},
			Dialer: dialer, Topics: []string{topic}, HeartbeatInterval: 200 * time.Millisecond})
		must(err, "join")
		return member
	}
	sharedBy := func(members ...*kafka.ConsumerGroup) {
		var all []int
		for _, member := range members {
			generation, err := member.Next(ctx)
			must(err, "rebalance")
			if owned := generation.Assignments[topic]; len(owned) != 2/len(members) {
				log.Fatalf("kafka-go: one of %d members has %v", len(members), owned)
			}
			for _, partition := range generation.Assignments[topic] {
				all = append(all, partition.ID)
			}
		}
		if all[0] == all[1] {
			log.Fatal("kafka-go: two members have the same partition")
		}
	}
	first := join()
	sharedBy(first)
	second := join()
	sharedBy(first, second)
	must(second.Close(), "leave")
	sharedBy(first)
	must(first.Close(), "leave")
}
