package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet"
	benor "github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/host"
	register "github.com/tenet-go/tenet/paxos/group"
)

func init() {
	roles["register"] = registerNode
	roles["benor"] = benorNode
	roles["detector"] = detectorNode
}

func registerNode(ctx context.Context) {
	config := parseNode()
	_, err := os.Stat(config.Dir)
	isNew := errors.Is(err, fs.ErrNotExist) // no node loses its disk in this test
	node := must(tenet.StartRegister[[]string](ctx, config, register.Config{}))
	if isNew {
		exitOn(node.Join(ctx))
	}
	add := func(ctx context.Context, value string) (length int, _ error) {
		err := node.Update(ctx, func(old []string) ([]string, error) {
			length = len(old) + 1
			return append(slices.Clone(old), value), nil
		})
		return length, err
	}
	handleList(list{add: add, all: node.Read})
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func benorNode(ctx context.Context) {
	config := parseNode()
	h := must(host.Open(host.Config{
		ID: config.ID, Cluster: "released", Dir: config.Dir, Listen: config.Peers[config.ID], Peers: config.Peers,
		SegmentBytes: config.SegmentBytes, Logger: config.Logger,
	}))
	var mu sync.Mutex
	decisions := map[uint64]*benor.Decision{}
	open := func(id uint64) (*benor.Decision, error) {
		mu.Lock()
		defer mu.Unlock()
		if decisions[id] != nil {
			return decisions[id], nil
		}
		// A node drops the messages that arrive before it has opened the decision.
		d, err := benor.Start(h, benor.Config{ID: id, ResendInterval: 50 * time.Millisecond})
		decisions[id] = d
		return d, err
	}
	handle("/propose", func(ctx context.Context, request string) (string, error) {
		var id uint64
		var yes bool
		must(fmt.Sscan(request, &id, &yes))
		d, err := open(id)
		if err != nil {
			return "", err
		}
		decided, err := d.Propose(ctx, yes)
		return fmt.Sprint(decided), err
	})
	handleHealth(must(open(1)).Health)
	serve()
	<-ctx.Done()
	exitOn(h.Close())
}

func detectorNode(ctx context.Context) {
	heartbeats := flag.Bool("heartbeats", false, "send heartbeats instead of probes")
	config := parseNode()
	config.SegmentBytes = 0 // the service refuses this setting
	detection := detector.Config{Interval: 100 * time.Millisecond, Suspicion: 10}
	if *heartbeats {
		detection.Heartbeats = estimate.Fixed{Timeout: time.Second}
	}
	node := must(tenet.StartDetector(ctx, config, detection))
	handle("/members", func(ctx context.Context, _ string) (string, error) {
		members, err := node.Members(ctx)
		var lines []string
		for _, m := range members {
			lines = append(lines, fmt.Sprint(m.ID, " ", statuses[m.Status]))
		}
		slices.Sort(lines)
		return strings.Join(lines, "\n"), err
	})
	handleHealth(node.Health)
	serve()
	exitOn(tenet.Wait(ctx, node))
}

// statuses does not use Status.String, whose words may change.
var statuses = map[detector.Status]string{
	detector.Alive: "alive", detector.Suspect: "suspect", detector.Dead: "dead", detector.Left: "left",
}
