// Package processes runs a group of failure detectors as four real processes
// under the faults of package processtest, for Tenet's own tests. The checks
// are:
//
//   - After a member is killed, all others report it dead.
//   - After it restarts, they report it alive, in a later incarnation.
//   - After all faults heal, all members report each other alive.
//
// The timeouts are generous, so that a slow machine causes no violation.
// [quality] measures detection speed.
//
// A program that calls [Evidence] must begin with processtest.Main.
//
// [quality]: https://pkg.go.dev/github.com/tenet-go/tenet/detector/quality
package processes

import (
	"context"
	"encoding/json"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
)

const (
	// memberCount leaves two members for indirect probes.
	memberCount = 4
	// interval is the time between two probes.
	interval = 200 * time.Millisecond
	// faultTime is how long each round injects faults, after its two crashes.
	faultTime = time.Second
)

// Evidence runs failure detectors as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung { return config.Evidence(ctx, o) }

var config = faultrun.Config{
	Program: processtest.Register("detector", start), Nodes: memberCount, Time: 4 * time.Second, DeepTime: time.Hour,
	New: func() faultrun.Workload { return &run{death: processtest.HealTime, restart: processtest.HealTime} },
}

func start(s *processtest.Settings) (processtest.Node, error) {
	d, err := group.Join(group.Config{
		ID: s.ID, Listen: s.Listen, Peers: s.Peers, Group: "tenet verify", Detection: detector.Config{Interval: interval},
		Logger: s.Logger, Folder: s.Folder, Network: s.Network,
	})
	if err != nil {
		return nil, err
	}
	n := &node{d, make(chan struct{})}
	go func() {
		defer close(n.done)
		for change := range d.Changes(context.Background()) {
			s.Logger.Info("change", "member", change.String())
		}
	}()
	return n, nil
}

// node is a member in its process.
type node struct {
	*group.Detector
	done chan struct{}
}

// Ask implements processtest.Node. It responds to any request with its member
// list.
func (n *node) Ask(ctx context.Context, _ string) (string, error) {
	members, err := n.Members(ctx)
	if err != nil {
		return "", err
	}
	b, err := json.Marshal(members)
	return string(b), err
}

// Done implements processtest.Node.
func (n *node) Done() <-chan struct{} { return n.done }

// Err implements processtest.Node. The log has the reason.
func (n *node) Err() error { return group.ErrClosed }

// Close implements processtest.Node.
func (n *node) Close(ctx context.Context) error { return n.Leave(ctx) }
