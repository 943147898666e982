// SPDX-License-Identifier: Apache-2.0

// Sarama, speaking as clients of several Kafka versions: the checks of clients/README.md.
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

const count = 500

var brokers = os.Args[1:2]

func must(err error, what string) {
	if err != nil {
		log.Fatalf("sarama: %s: %v", what, err)
	}
}

func main() {
	log.SetFlags(0)
	for _, version := range []sarama.KafkaVersion{sarama.V2_1_0_0, sarama.V3_6_0_0, sarama.MaxVersion} {
		for _, codec := range []sarama.CompressionCodec{sarama.CompressionNone, sarama.CompressionGZIP,
			sarama.CompressionSnappy, sarama.CompressionLZ4, sarama.CompressionZSTD} {
			run(version, codec)
		}
		admin, err := sarama.NewClusterAdmin(brokers, configOf(version))
		must(err, "admin")
		topic := createTopic(admin)
		alter(admin, topic)
		rebalance(version, topic)
		transactions(version, admin, topic)
		must(admin.DeleteTopic(topic), "delete topic")
		must(admin.Close(), "close admin")
	}
}

func configOf(version sarama.KafkaVersion) *sarama.Config {
	config := sarama.NewConfig()
	config.Version = version
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Idempotent = true
	config.Producer.Return.Successes = true
	config.Net.MaxOpenRequests = 1
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	if user := os.Getenv("CLIENT_USER"); user != "" {
		config.Net.TLS.Enable = true
		config.Net.SASL.Enable = true
		config.Net.SASL.Mechanism = sarama.SASLTypeSCRAMSHA512
		config.Net.SASL.User, config.Net.SASL.Password = user, os.Getenv("CLIENT_PASSWORD")
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &login{} }
	}
	return config
}

func createTopic(admin sarama.ClusterAdmin) string {
	topic := fmt.Sprintf("sarama-%d", rand.Int63())
	must(admin.CreateTopic(topic, &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: -1}, false), "create topic")
	return topic
}

func run(version sarama.KafkaVersion, codec sarama.CompressionCodec) {
	config := configOf(version)
	config.Producer.Compression = codec
	client, err := sarama.NewClient(brokers, config)
	must(err, "client")
	defer client.Close()
	admin, err := sarama.NewClusterAdminFromClient(client)
	must(err, "admin")
	topic := createTopic(admin)
	producer, err := sarama.NewSyncProducer(brokers, config)
	must(err, "producer")
	start := time.Now().Add(-time.Hour)
	var messages []*sarama.ProducerMessage
	for i := 0; i < count; i++ {
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(fmt.Sprint(i)),
			Value: sarama.StringEncoder(fmt.Sprintf("value %d", i)), Timestamp: start.Add(time.Duration(i) * time.Second)})
	}
	must(producer.SendMessages(messages), "produce")
	must(producer.Close(), "close")
	// Up to 1.45.0, Sarama leaves the largest timestamp out of a batch's header.
	at, err := client.GetOffset(topic, 0, start.Add(100*time.Second).UnixMilli())
	must(err, "offset by time")
	if at != 100 {
		log.Fatalf("sarama: offset by time: %d: version %v, codec %v", at, version, codec)
	}

	group, err := sarama.NewConsumerGroup(brokers, "group-"+topic, config)
	must(err, "group")
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	reader := &reader{}
	must(group.Consume(ctx, []string{topic}, reader), "consume")
	must(group.Close(), "close group")
	if reader.next != count {
		log.Fatalf("sarama: read %d of %d: version %v, codec %v", reader.next, count, version, codec)
	}
	offsets, err := admin.ListConsumerGroupOffsets("group-"+topic, map[string][]int32{topic: {0}})
	must(err, "committed offsets")
	if block := offsets.GetBlock(topic, 0); block.Offset != count {
		log.Fatalf("sarama: committed %d", block.Offset)
	}
}

func alter(admin sarama.ClusterAdmin, topic string) {
	must(admin.CreatePartitions(topic, 2, nil, false), "add a partition")
	key, value := "max.message.bytes", "900000"
	must(admin.AlterConfig(sarama.TopicResource, topic, map[string]*string{key: &value}, false), "alter config")
	described, err := admin.DescribeConfig(sarama.ConfigResource{Type: sarama.TopicResource, Name: topic, ConfigNames: []string{key}})
	must(err, "describe config")
	if described[0].Value != value {
		log.Fatalf("sarama: config: %v", described)
	}
}

type assignment struct {
	member     int
	partitions []int32
}

// A reader that reports each assignment.
type member struct {
	reader
	assigned func(claims map[string][]int32)
}

func (m *member) Setup(session sarama.ConsumerGroupSession) error {
	m.assigned(session.Claims())
	return nil
}

func rebalance(version sarama.KafkaVersion, topic string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	assignments := make(chan assignment, 16)
	var owned [2][]int32
	join := func(number int) sarama.ConsumerGroup {
		config := configOf(version)
		config.Consumer.Group.Heartbeat.Interval = 200 * time.Millisecond
		config.Consumer.MaxWaitTime = 100 * time.Millisecond
		group, err := sarama.NewConsumerGroup(brokers, "group-"+topic, config)
		must(err, "join")
		handler := &member{assigned: func(claims map[string][]int32) { assignments <- assignment{number, claims[topic]} }}
		go func() {
			// Each rebalance ends a call.
			for group.Consume(ctx, []string{topic}, handler) == nil {
			}
		}()
		return group
	}
	sharedBy := func(members int) {
		for {
			select {
			case next := <-assignments:
				owned[next.member] = next.partitions
			case <-ctx.Done():
				log.Fatalf("sarama: partitions are not shared by %d: %v", members, owned)
			}
			all := slices.Concat(owned[:members]...)
			slices.Sort(all)
			if len(owned[0]) == 2/members && slices.Equal(all, []int32{0, 1}) {
				return
			}
		}
	}
	first := join(0)
	sharedBy(1)
	second := join(1)
	sharedBy(2)
	must(second.Close(), "leave")
	sharedBy(1)
	must(first.Close(), "leave")
}

func transactions(version sarama.KafkaVersion, admin sarama.ClusterAdmin, topic string) {
	group := "offsets-" + topic
	config := configOf(version)
	config.Producer.Transaction.ID = topic
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	producer, err := sarama.NewSyncProducer(brokers, config)
	must(err, "transactional producer")
	begin := func(value string) {
		must(producer.BeginTxn(), "begin")
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(value)})
		must(err, "produce in a transaction")
	}
	begin("aborted")
	must(producer.AbortTxn(), "abort")
	begin("committed")
	must(producer.AddOffsetsToTxn(map[string][]*sarama.PartitionOffsetMetadata{topic: {{Offset: 7}}}, group), "add offsets")
	must(producer.CommitTxn(), "commit")
	must(producer.Close(), "close")

	consumer, err := sarama.NewConsumer(brokers, config)
	must(err, "consumer")
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	must(err, "consume")
	if read := string((<-partition.Messages()).Value); read != "committed" {
		log.Fatalf("sarama: read_committed reads %s", read)
	}
	must(partition.Close(), "close partition")
	// The marker may reach the group later than the partition.
	for committed := int64(0); committed != 7; {
		offsets, err := admin.ListConsumerGroupOffsets(group, map[string][]int32{topic: {0}})
		must(err, "offsets of the transaction")
		committed = offsets.GetBlock(topic, 0).Offset
	}
}

// Sarama leaves the steps of SCRAM to a library that its user brings.
type login struct{ *scram.ClientConversation }

func (l *login) Begin(user, password, authorizationID string) error {
	client, err := scram.SHA512.NewClient(user, password, authorizationID)
	if err == nil {
		l.ClientConversation = client.NewConversation()
	}
	return err
}

type reader struct{ next int64 }

func (r *reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (r *reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (r *reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case message := <-claim.Messages():
			if message == nil {
				return nil
			}
			if message.Offset != r.next || string(message.Value) != fmt.Sprintf("value %d", r.next) {
				return fmt.Errorf("record differs: offset %d: %s", message.Offset, message.Value)
			}
			r.next++
			session.MarkMessage(message, "")
			if r.next == count {
				session.Commit()
				return nil
			}
		case <-session.Context().Done():
			return nil
		}
	}
}
