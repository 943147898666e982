// SPDX-License-Identifier: Apache-2.0

// franz-go: the checks of clients/README.md, and lag by its admin client.
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const count = 1000

func must(err error, what string) {
	if err != nil {
		log.Fatalf("franz-go: %s: %v", what, err)
	}
}

func main() {
	log.SetFlags(0)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	codecs := map[string]kgo.CompressionCodec{
		"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
		"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	}
	for name, codec := range codecs {
		run(ctx, name, codec)
	}
	client, err := connect()
	must(err, "client")
	defer client.Close()
	admin := kadm.NewClient(client)
	topic := fmt.Sprintf("franz-%d", rand.Int63())
	createAndAlter(ctx, admin, topic)
	rebalance(ctx, topic)
	transactions(ctx, admin, topic)
}

func connect(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(withLogin(options...)...)
}

func withLogin(options ...kgo.Opt) []kgo.Opt {
	options = append(options, kgo.SeedBrokers(os.Args[1]))
	if user := os.Getenv("CLIENT_USER"); user != "" {
		login := scram.Auth{User: user, Pass: os.Getenv("CLIENT_PASSWORD")}
		options = append(options, kgo.DialTLS(), kgo.SASL(login.AsSha512Mechanism()))
	}
	return options
}

func run(ctx context.Context, name string, codec kgo.CompressionCodec) {
	topic := fmt.Sprintf("franz-%s-%d", name, rand.Int63())
	group := "group-" + topic
	client, err := connect(kgo.ProducerBatchCompression(codec))
	must(err, "client")
	defer client.Close()
	admin := kadm.NewClient(client)
	created, err := admin.CreateTopic(ctx, 2, -1, map[string]*string{"max.message.bytes": kadm.StringPtr("900000")}, topic)
	must(err, "create topic")
	must(created.Err, "create topic")

	start := time.Now().Add(-time.Hour)
	var records []*kgo.Record
	for i := 0; i < count; i++ {
		records = append(records, &kgo.Record{Topic: topic, Key: []byte(fmt.Sprint(i)), Value: []byte(fmt.Sprintf("%s %d", name, i)),
			Timestamp: start.Add(time.Duration(i) * time.Second)})
	}
	must(client.ProduceSync(ctx, records...).FirstErr(), "produce")
	consume(ctx, topic, group, name)

	sought := records[100]
	found, err := admin.ListOffsetsAfterMilli(ctx, sought.Timestamp.UnixMilli(), topic)
	must(err, "offset by time")
	if at, _ := found.Lookup(topic, sought.Partition); at.Offset != sought.Offset {
		log.Fatalf("franz-go: %s: offset by time: %d instead of %d", name, at.Offset, sought.Offset)
	}
	lags, err := admin.Lag(ctx, group)
	must(err, "lag")
	if lag := lags[group].Lag.Total(); lag != 0 {
		log.Fatalf("franz-go: lag after commit: %d", lag)
	}
	ends, err := admin.ListEndOffsets(ctx, topic)
	must(err, "end offsets")
	var total int64
	ends.Each(func(o kadm.ListedOffset) { total += o.Offset })
	if total != count {
		log.Fatalf("franz-go: end offsets: %d", total)
	}
	_, err = admin.DeleteTopic(ctx, topic)
	must(err, "delete topic")
}

func consume(ctx context.Context, topic, group, name string) {
	consumer, err := connect(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit())
	must(err, "consumer")
	defer consumer.Close()
	found := map[string]string{}
	for len(found) < count {
		fetches := consumer.PollFetches(ctx)
		must(fetches.Err(), "fetch")
		fetches.EachRecord(func(r *kgo.Record) { found[string(r.Key)] = string(r.Value) })
	}
	for i := 0; i < count; i++ {
		if want := fmt.Sprintf("%s %d", name, i); found[fmt.Sprint(i)] != want {
			log.Fatalf("franz-go: record differs: %d: %s", i, found[fmt.Sprint(i)])
		}
	}
	must(consumer.CommitUncommittedOffsets(ctx), "commit")
}

func createAndAlter(ctx context.Context, admin *kadm.Client, topic string) {
	_, err := admin.CreateTopic(ctx, 1, -1, nil, topic)
	must(err, "create topic")
	added, err := admin.UpdatePartitions(ctx, 2, topic)
	must(err, "add a partition")
	must(added.Error(), "add a partition")
	_, err = admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "max.message.bytes", Value: kadm.StringPtr("900000")}}, topic)
	must(err, "alter config")
	described, err := admin.DescribeTopicConfigs(ctx, topic)
	must(err, "describe config")
	for _, config := range described[0].Configs {
		if config.Key == "max.message.bytes" && config.MaybeValue() == "900000" {
			return
		}
	}
	log.Fatalf("franz-go: config: %v", described)
}

// Its assignor is cooperative: a member is told only what it gains.
func rebalance(ctx context.Context, topic string) {
	join := func() (*kgo.Client, func() int32) {
		gained := make(chan int32, 16)
		member, err := connect(kgo.ConsumerGroup("members-"+topic), kgo.ConsumeTopics(topic), kgo.HeartbeatInterval(200*time.Millisecond),
			kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, assigned map[string][]int32) {
				for _, partition := range assigned[topic] {
					gained <- partition
				}
			}))
		must(err, "member")
		return member, func() (partition int32) {
			select {
			case partition = <-gained:
			case <-ctx.Done():
				must(ctx.Err(), "rebalance")
			}
			return partition
		}
	}
	first, firstGains := join()
	defer first.Close()
	if firstGains() == firstGains() {
		log.Fatal("franz-go: the only member did not get both partitions")
	}
	second, secondGains := join()
	moved := secondGains()
	second.Close()
	if back := firstGains(); back != moved {
		log.Fatalf("franz-go: partition %d moved, and %d came back", moved, back)
	}
}

// Reads one record twice: the first transaction is aborted, the second commits its offset.
func transactions(ctx context.Context, admin *kadm.Client, topic string) {
	group := "group-" + topic
	manual := kgo.RecordPartitioner(kgo.ManualPartitioner())
	plain, err := connect(manual, kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().AtStart()}}))
	must(err, "client")
	defer plain.Close()
	must(plain.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: 1}).FirstErr(), "produce")

	session, err := kgo.NewGroupTransactSession(withLogin(manual, kgo.TransactionalID(topic), kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	must(err, "session")
	defer session.Close()
	for _, value := range []string{"aborted", "committed"} {
		must(session.PollFetches(ctx).Err(), "fetch")
		must(session.Begin(), "begin")
		must(session.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr(), "produce")
		_, err = session.End(ctx, value == "committed")
		must(err, "end transaction")
	}

	fetches := plain.PollFetches(ctx)
	must(fetches.Err(), "fetch")
	if read := string(fetches.Records()[0].Value); read != "committed" {
		log.Fatalf("franz-go: read_committed reads %s", read)
	}
	// The marker may reach the group later than the partition.
	for committed := int64(0); committed != 1; {
		offsets, err := admin.FetchOffsets(ctx, group)
		must(err, "offsets of the transaction")
		committed = offsets[topic][1].At
	}
}
