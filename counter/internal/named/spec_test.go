//go:build extended

package named

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/trace"
)

const observedConfig = `CONSTANTS
    Nodes = {%s} Founders = {%s} Crashing = {%[1]s} Victim = %[3]d Owner = 1
    Changes <- AllChanges Slots <- AllSlots Restores = TRUE Overlap = TRUE
    MaxStarts = 1000 MaxGifts = 1000 MaxDeliveries = 1000 MaxSessions = 1000
INIT PacketsInit
NEXT ObservedNext
INVARIANT SalesAreCovered
`

// loadObserved returns the model of some founders, and one more node. The last
// founder is the victim.
func loadObserved(t *testing.T, founders int) *tla.Model {
	t.Helper()
	members := "1"
	for id := 2; id <= founders; id++ {
		members += fmt.Sprint(", ", id)
	}
	config := fmt.Sprintf(observedConfig, fmt.Sprint(members, ", ", founders+1), members, founders)
	files := fstest.MapFS{"Observed.cfg": {Data: []byte(config)}}
	add := func(from fs.FS, dir, name string) {
		text, err := fs.ReadFile(from, dir+"/"+name)
		require.NoError(t, err)
		files[name] = &fstest.MapFile{Data: text}
	}
	add(spec.Files, "counter", "Named.tla")
	add(spec.Files, "counter", "NamedPackets.tla")
	add(os.DirFS("."), "testdata", "Observed.tla")
	model, err := tla.Load(files, "Observed.cfg")
	require.NoError(t, err)
	return model
}

// comparison is a cluster whose steps are recorded.
type comparison struct {
	*world
	*recorder
	dir string
	// spare is a copy of the victim's disk.
	spare machine.Durable
}

func newComparison(t *testing.T, founders int) *comparison {
	c := &comparison{world: newEmptyWorld(t, founders), dir: t.TempDir()}
	c.recorder = newRecorder(c.world, c.dir)
	c.observer = c.recorder
	c.spare = c.victim().disk.Clone()
	return c
}

func (c *comparison) victim() *process { return c.node(c.founders[len(c.founders)-1]) }

func (c *comparison) backUp() {
	c.spare = c.victim().disk.Clone()
	c.record("Backup")
}

func (c *comparison) restore() {
	p := c.victim()
	old := c.spare
	c.spare = p.disk
	c.restart(p.self.node, old)
	c.record("Restore")
	c.started(p.Node)
}

// check returns why the spec rejects the steps so far, or nil.
func (c *comparison) check(t *testing.T) *trace.Failure {
	t.Helper()
	require.NoError(t, c.events.Close())
	result, err := loadObserved(t, len(c.founders)).CheckRecording(t.Context(), trace.Options{KeepStates: 1}, c.dir)
	require.NoError(t, err)
	return result.Failure
}

// trade takes random steps.
func (c *comparison) trade(seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	tr := &trading{world: c.world, random: random, removes: true, crashed: c.crashed}
	for range 150 {
		c.keepOnly(slices.Concat(tr.network, tr.late))
		switch choice := random.IntN(100); {
		case choice < 4:
			c.backUp()
		case choice == 4 && len(c.founders) > 1: // a lone node cannot survive an old disk
			c.restore()
		default:
			tr.act()
		}
	}
}

func TestStepsFollowTheSpec(t *testing.T) {
	runs := uint64(6)
	if sample.Full() {
		runs = 60
	}
	steps, actions := 0, map[string]int{}
	for seed := range runs {
		c := newComparison(t, 1+int(seed%3))
		c.trade(seed)
		if failure := c.check(t); failure != nil {
			t.Fatalf("seed %d: %v", seed, failure)
		}
		steps += c.steps
		for action, count := range c.actions {
			actions[action] += count
		}
	}
	t.Logf("%d steps of the code, with the events %v", steps, actions)

	stepper, err := loadObserved(t, 1).Stepper()
	require.NoError(t, err)
	for _, action := range stepper.Actions() {
		if !strings.HasSuffix(string(action), "Next") {
			require.Positive(t, actions[string(action)], "no run reaches the action %s", action)
		}
	}
}

// wrongStep records a change of a node's memory as one of its steps.
func (c *comparison) wrongStep(id machine.NodeID, change func(n *Node, e *entry)) {
	n := c.node(id).Node
	before, e := n.Clone().(*Node), n.load(stock)
	change(n, &e)
	n.store(e)
	c.stepped(before, n, machine.Fire{}, &machine.Output{})
}

func TestTheSpecRejectsWrongSteps(t *testing.T) {
	for _, test := range []struct {
		name, rejected string
		wrong          func(c *comparison)
	}{
		{"a sale without rights", "Spend", func(c *comparison) {
			c.wrongStep(2, func(n *Node, e *entry) { n.credit(e, n.self, -1) })
		}},
		{"an inheritance before the node is settled", "Take", func(c *comparison) {
			p := c.node(1)
			predecessor := p.self
			c.restart(1, p.disk)
			c.crashed(p.Node, nil, nil)
			c.wrongStep(1, func(n *Node, e *entry) {
				n.credit(e, predecessor, -1)
				n.credit(e, n.self, 1)
			})
		}},
		{"an epoch that is final too early", "ObserveNode", func(c *comparison) {
			c.wrongStep(1, func(n *Node, _ *entry) { n.final++ })
		}},
		{"a packet that does not wait for the disk", "ObservePacket", func(c *comparison) {
			c.request(1, Call{Key: stock, Amount: -1})
			batch := c.node(1).writing
			c.release(1, batch, batch.Seq)
		}},
		{"a sale that is acknowledged from one disk", "ObserveSales", func(c *comparison) {
			order := c.request(1, Call{Key: stock, Amount: -1})
			c.sync(1)
			c.replied(c.node(1).Node, machine.Reply{ID: machine.RequestID(order), Result: Result{}})
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newComparison(t, 2)
			c.run(1)
			c.keepOnly(c.network)
			require.NoError(t, c.add(1, stock, 2))
			test.wrong(c)
			failure := c.check(t)
			require.NotNil(t, failure)
			require.Equal(t, test.rejected, failure.Action, failure)
		})
	}
}
