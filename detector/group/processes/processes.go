// Package processes runs a group of failure detectors as it runs in production:
// four processes, each with a folder on a real disk, connected by TCP. Meanwhile
// package processtest breaks what can break.
//
// It is checked that
//
//   - all others take a member for dead after it was killed;
//   - they take it for alive in a later life after its restart;
//   - when all faults are over, all members take each other for alive.
//
// How long this may take is far more than it takes on a machine that has time, so
// that a slow one is no violation. [quality] measures how fast a detector is.
//
// Programs that call [Evidence] must begin with processtest.Main.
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
)

const (
	// memberCount leaves two others that can be asked to probe a member.
	memberCount = 4
	// interval is the time between two probes.
	interval = 200 * time.Millisecond
	// A run has rounds, each with two crashes, until its time is over.
	evidenceTime     = 4 * time.Second
	evidenceTimeDeep = time.Hour
	// faultTime is how long other faults begin in a round.
	faultTime = time.Second
)

// Evidence runs failure detectors as real processes under faults.
func Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	r := &run{program: program, time: o.Duration(evidenceTime, evidenceTimeDeep), death: processtest.HealTime, restart: processtest.HealTime, say: o.Say}
	return r.evidence(ctx, processtest.Options{Seed: o.Seed})
}

// program is what the processes run.
var program = processtest.Register("detector", start)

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

// Ask implements processtest.Node. The answer to any request is what the member
// thinks of all.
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
