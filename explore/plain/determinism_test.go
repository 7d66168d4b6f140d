package plain

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
)

var candidates = map[ID]bool{1: true, 2: true}

type (
	tieBreaker struct {
		idle
		chosen ID
	}
	randomStart struct {
		idle
		id uint64
	}
	randomTimer struct{ idle }
	broadcaster struct{ idle }
	shuffler    struct{ idle }
)

func (n *tieBreaker) Receive(*Context, ID, any) {
	for id := range candidates {
		if n.chosen == 0 {
			n.chosen = id
		}
	}
}

func (n *randomStart) Start(*Context) { n.id = rand.Uint64() }

func (*randomTimer) Timeout(*Context, string) {}
func (*randomTimer) Receive(c *Context, _ ID, _ any) {
	if rand.IntN(2) == 0 {
		c.SetTimer("retry")
	}
}

func (*broadcaster) Start(c *Context) {
	for id := range candidates {
		c.Send(id, "hello")
	}
}

func (*shuffler) Start(c *Context) {
	for id := range candidates {
		c.Send(1, id)
	}
}

func anything[S any]() Property[S] { return Always("anything", func([]S) bool { return true }) }

func TestNondeterminism(t *testing.T) {
	for name, c := range map[string]struct {
		system  *explore.System
		network explore.Network
		want    string // in the failure, or "" for none
	}{
		"map order":                {System(2, anything[tieBreaker]()), explore.Unreliable, "chosen: 2"},
		"start":                    {System(2, anything[randomStart]()), explore.Unreliable, "before: down"},
		"timer":                    {System(2, anything[randomTimer]()), explore.Unreliable, "timers [retry]"},
		"order on one link":        {System(2, anything[shuffler]()), explore.Ordered, "sends"},
		"order that is lost":       {System(2, anything[shuffler]()), explore.Unreliable, ""},
		"order of different links": {System(2, anything[broadcaster]()), explore.Ordered, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := &recorder{TB: t}
			c.system.Network = c.network
			Check(r, c.system)
			if c.want == "" {
				require.Empty(t, r.failure)
				return
			}
			require.Contains(t, r.failure, "nondeterministic")
			require.Contains(t, r.failure, c.want)
		})
	}
}
