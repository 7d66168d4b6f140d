package plain

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine/machinetest"
)

// gossip modifies a message after sending it, and stores the ones it receives.
type gossip struct{ got map[ID][]ID }

func (g *gossip) Start(c *Context) {
	g.got = map[ID][]ID{}
	c.SetTimer("send")
}

func (g *gossip) Timeout(c *Context, _ string) {
	m := []ID{c.ID}
	c.Send(c.ID%c.Nodes+1, m)
	m[0] = 0
}

func (g *gossip) Receive(c *Context, from ID, m any) {
	c.Action = "Learn"
	c.StopTimer("send")
	g.got[from] = m.([]ID)
	g.got[from][0] *= 10
}

// recorder keeps the message with which Check fails.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatal(args ...any)                 { r.failure = fmt.Sprint(args...) }
func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestMessagesAreCopied(t *testing.T) {
	system := System(2,
		Always("intact", func(n []gossip) bool { return len(n[1].got[1]) == 0 || n[1].got[1][0] == 10 }),
		Reachable("received", func(n []gossip) bool { return n[1].got[1] != nil }),
		Reachable("down", func(n []gossip) bool { return n[1].got == nil }))
	system.Faults.Crashes = 1
	Check(t, system)
	machinetest.Run(t, system, nil)
}

func TestCheckDrawsTheCounterexample(t *testing.T) {
	Check(&recorder{TB: t}, System(2, Always("deaf", func(n []gossip) bool { return len(n[0].got) == 0 })))
	page, err := os.ReadFile(filepath.Join(t.ArtifactDir(), "counterexample.html"))
	require.NoError(t, err)
	require.Contains(t, string(page), "got: {2: [20]}")
}

type idle struct{}

func (*idle) Start(c *Context)          { c.Send(1, "hello") }
func (*idle) Receive(*Context, ID, any) {}

type (
	callback struct {
		idle
		f func()
	}
	counter struct {
		idle
		n int
	}
	wrongNode    struct{ idle }
	wrongMessage struct{ idle }
	noTimeout    struct{ idle }
)

func (n *callback) Receive(*Context, ID, any) { n.f = func() {} }
func (n *counter) Receive(*Context, ID, any)  { n.n++ }
func (*wrongNode) Start(c *Context)           { c.Send(0, 1) }
func (*wrongMessage) Start(c *Context)        { c.Send(1, make(chan int)) }
func (*noTimeout) Start(c *Context)           { c.SetTimer("retry") }

func TestCheckFails(t *testing.T) {
	for want, system := range map[string]*explore.System{
		"cannot encode (*plain.callback).f: a func()":   System[callback](1),
		"cannot encode (chan int)":                      System[wrongMessage](1),
		"sends to node 0, but the IDs are 1 to 2":       System[wrongNode](2),
		`sets timer "retry", but has no method Timeout`: System[noTimeout](1),
		"incomplete at its limit (depth 1000)":          System[counter](1),
		"the system has no properties":                  System[idle](1),
		"the system has no nodes":                       System[idle](-1),
		`states reaches the goals ["never"]`:            System(1, Reachable("never", func([]idle) bool { return false })),
		"Learn 1: deliver":                              System(2, Always("deaf", func(n []gossip) bool { return len(n[0].got) == 0 })),
	} {
		r := &recorder{TB: t}
		Check(r, system)
		require.Contains(t, r.failure, want)
	}
}
