package main

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/detector/gossip"
)

func init() { roles["gossip"] = gossipMember }

func gossipMember(ctx context.Context) {
	// A stalled process has 10 s to respond, because the test's machine is busy.
	// A killed one is still found at once, by its closed port.
	config := gossip.Config{Cluster: "released", Interval: 100 * time.Millisecond, Suspicion: 100}
	flag.StringVar(&config.Name, "name", "", "the member's name")
	flag.StringVar(&config.Meta, "meta", "", "its first metadata")
	flag.StringVar(&config.Listen, "listen", "", "its UDP `address`")
	seed := flag.String("seed", "", "the `address` of a member")
	key := flag.String("key", "", "the encryption key, if any")
	flag.Parse()
	config.Seeds = []string{*seed}
	if *key != "" {
		config.Keys = [][]byte{[]byte(*key)}
	}
	node, err := gossip.Start(config)
	exitOn(err)

	var seen observations
	messages := node.Messages(ctx)
	go func() {
		for m := range messages {
			seen.add("%s broadcast %s", m.From, m.Payload)
		}
	}()
	go func() {
		for e := range node.Events(ctx) {
			seen.add("%s %s", e.Name, changes[e.Change])
		}
	}()
	handle("/seen", seen.text)
	handle("/members", func(context.Context, string) (text string, _ error) {
		for _, m := range node.Members() {
			text += fmt.Sprintln(m.Name, m.Addr, m.Meta)
		}
		return text, nil
	})
	handle("/set-meta", func(_ context.Context, meta string) (string, error) { return "", node.SetMeta(meta) })
	handle("/broadcast", func(_ context.Context, payload string) (string, error) { return "", node.Broadcast([]byte(payload)) })
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

// changes does not use Change.String, whose words may change.
var changes = map[gossip.Change]string{gossip.Joined: "joined", gossip.Updated: "updated", gossip.Left: "left", gossip.Failed: "failed"}

// observations has a line for each event and each broadcast.
type observations struct {
	mu    sync.Mutex
	lines strings.Builder
}

func (o *observations) add(format string, args ...any) {
	o.mu.Lock()
	defer o.mu.Unlock()
	fmt.Fprintf(&o.lines, format+"\n", args...)
}

func (o *observations) text(context.Context, string) (string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.lines.String(), nil
}
