// SPDX-License-Identifier: Apache-2.0

// The worker of clients/workers/run with franz-go.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(os.Args[1]),
		kgo.ConsumerGroup("franz-go"),
		kgo.ConsumeTopics("app-requests"),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.ProducerLinger(20*time.Millisecond),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)),
	)
	if err != nil {
		log.Fatal(err)
	}
	go work(context.Background(), client)
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func work(ctx context.Context, client *kgo.Client) {
	for {
		fetches := client.PollRecords(ctx, 3)
		replaced := false
		fetches.EachError(func(_ string, _ int32, err error) {
			log.Print("polls again: ", err)
			replaced = replaced || errors.Is(err, kerr.UnknownTopicID)
		})
		fetches.EachRecord(func(request *kgo.Record) { answer(ctx, client, request) })
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Print("commit failed: ", err)
		}
		client.AllowRebalance()
		if replaced { // franz-go takes a topic's new id only after a purge
			client.PurgeTopicsFromConsuming("app-requests")
			client.AddConsumeTopics("app-requests")
		}
	}
}

// Returns when the result is acknowledged.
func answer(ctx context.Context, client *kgo.Client, request *kgo.Record) {
	for {
		err := client.ProduceSync(ctx, &kgo.Record{Topic: "app-franz-go", Value: request.Value}).FirstErr()
		if err == nil {
			return
		}
		log.Print("sends again: ", err)
		if errors.Is(err, kerr.UnknownTopicID) {
			client.PurgeTopicsFromProducing("app-franz-go")
		}
	}
}
