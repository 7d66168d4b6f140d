package plain_test

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

var candidates = map[plain.ID]bool{1: true, 2: true}

type (
	tieBreaker struct {
		idle
		chosen plain.ID
	}
	randomStart struct {
		idle
		id uint64
	}
	randomTimer struct{ idle }
	broadcaster struct{ idle }
	shuffler    struct{ idle }
)

func (n *tieBreaker) Receive(*plain.Context, plain.ID, any) {
	for id := range candidates {
		if n.chosen == 0 {
			n.chosen = id
		}
	}
}

func (n *randomStart) Start(*plain.Context) { n.id = rand.Uint64() }

func (*randomTimer) Timeout(*plain.Context, string) {}
func (*randomTimer) Receive(c *plain.Context, _ plain.ID, _ any) {
	if rand.IntN(2) == 0 {
		c.SetTimer("retry")
	}
}

func (*broadcaster) Start(c *plain.Context) {
	for id := range candidates {
		c.Send(id, "hello")
	}
}

func (*shuffler) Start(c *plain.Context) {
	for id := range candidates {
		c.Send(1, id)
	}
}

func anything[S any]() plain.Property[S] {
	return plain.Always("anything", func([]S) bool { return true })
}

func TestNondeterminism(t *testing.T) {
	for name, c := range map[string]struct {
		system  *explore.System
		network explore.Network
		want    string // in the failure, or "" for none
	}{
		"map order":                {plain.System(2, anything[tieBreaker]()), explore.Unreliable, "chosen: 2"},
		"start":                    {plain.System(2, anything[randomStart]()), explore.Unreliable, "before: down"},
		"timer":                    {plain.System(2, anything[randomTimer]()), explore.Unreliable, "timers [retry]"},
		"order on one link":        {plain.System(2, anything[shuffler]()), explore.Ordered, "sends"},
		"order that is lost":       {plain.System(2, anything[shuffler]()), explore.Unreliable, ""},
		"order of different links": {plain.System(2, anything[broadcaster]()), explore.Ordered, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := &recorder{TB: t}
			c.system.Network = c.network
			plain.Check(r, c.system)
			if c.want == "" {
				require.Empty(t, r.failure)
				return
			}
			require.Contains(t, r.failure, "nondeterministic")
			require.Contains(t, r.failure, c.want)
		})
	}
}
