package watchdog

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/rsm/replog"
)

// fiveEntries is a machine that has committed that many.
type fiveEntries struct{ replog.Node }

func (fiveEntries) State() replog.State { return replog.State{Committed: 5} }

// node stops at the first action of its Watchdog.
type node struct {
	*fake.Node
	applied uint64
	lag     time.Duration
	action  string
}

func (n *node) Look(_ context.Context, f func(machine.Machine)) error {
	f(fiveEntries{})
	return nil
}
func (n *node) Reached() uint64                  { return n.applied }
func (n *node) Lag() time.Duration               { return n.lag }
func (n *node) Close()                           { n.act("close") }
func (n *node) ToAny(context.Context)            { n.act("to any") }
func (n *node) ToFaster(context.Context, uint64) { n.act("to faster") }

func (n *node) act(action string) {
	n.action = action
	n.Stop()
}

func TestFirstAction(t *testing.T) {
	for name, test := range map[string]struct {
		leader  machine.NodeID
		applied uint64
		lag     time.Duration
		removed bool
		action  string
		after   time.Duration
	}{
		"a healthy leader":          {leader: 1, applied: 5, action: "none", after: time.Minute},
		"a stuck leader":            {leader: 1, action: "to any", after: StuckTimeouts * time.Second},
		"a slow leader":             {leader: 1, lag: time.Hour, action: "to faster", after: time.Second},
		"a stuck and slow follower": {leader: 2, lag: time.Hour, action: "none", after: time.Minute},
		"a removed node":            {leader: 2, removed: true, action: "close", after: 2 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &node{Node: fake.NewNode(), applied: test.applied, lag: test.lag}
			v := fake.View(test.leader, 1, replog.Voters(1, 2)...)
			v.Removed = test.removed
			n.Views.Publish(*v)
			defer time.AfterFunc(time.Minute, func() { n.act("none") }).Stop()
			begun := time.Now()
			New(nil, Config{
				Life: n.Life, Views: n.Views, Group: n, Applier: n, Handover: n, Logger: fake.Logger,
				ElectionTimeout: time.Second, MaxLag: 3 * time.Second, LogBlocked: func(bool) {}, RenewView: func() {},
			}).Run()
			require.Equal(t, test.action, n.action, name)
			require.Equal(t, test.after, time.Since(begun), name)
		})
	}
}
