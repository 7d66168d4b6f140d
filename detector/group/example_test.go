package group_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
)

// Member 1 watches member 2, which crashes.
func Example() {
	dir, err := os.MkdirTemp("", "detector")
	if err != nil {
		log.Panic(err)
	}
	defer os.RemoveAll(dir) //nolint:errcheck // it is temporary
	addresses, err := loopback.Addresses(2)
	if err != nil {
		log.Panic(err)
	}
	ctx := context.Background()

	peers := tenet.Peers{1: addresses[0], 2: addresses[1]}
	start := func(id machine.NodeID) *group.Detector {
		node := tenet.Config{ID: id, Dir: filepath.Join(dir, fmt.Sprint(id)), Peers: peers}
		d, err := tenet.StartDetector(ctx, node, detector.Config{Interval: 50 * time.Millisecond})
		if err != nil {
			log.Panic(err)
		}
		return d
	}
	d, other := start(1), start(2)
	if err := other.Close(); err != nil {
		log.Panic(err)
	}
	for change := range d.Changes(ctx) {
		if change.Status == detector.Dead {
			fmt.Println(change)
			break
		}
	}
	if err := d.Shutdown(ctx); err != nil {
		log.Panic(err)
	}
	// Output:
	// 2 is dead in 1.0
}

// A new member joins a running group through one of its members.
func ExampleJoin() {
	seeds := []string{"10.0.0.1:7001"}
	tls := &transport.TLS{Cert: "node-4.pem", Key: "node-4.key", CA: "ca.pem"}
	d, err := group.Join(group.Config{Group: "workers", ID: 4, Dir: "data/4", Address: "10.0.0.4:7001", Seeds: seeds, TLS: tls})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = d.Close() }()
	for change := range d.Changes(context.Background()) {
		fmt.Println(change, "at", d.Address(change.ID))
	}
}
