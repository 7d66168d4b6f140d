package plain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/plain"
)

type (
	byValue       struct{ leader bool }
	onlyStarts    struct{ leader bool }
	timerByValue  struct{ rounds [2]int }
	sharesMap     struct{ got map[plain.ID]bool }
	stateless     struct{}
	ignoresOthers struct {
		stateless
		started bool
	}
)

func (byValue) Start(c *plain.Context)                             { c.Send(1, 1) }
func (n byValue) Receive(*plain.Context, plain.ID, any)            { _ = n.leader }
func (*onlyStarts) Start(c *plain.Context)                         { c.Send(1, 1) }
func (n onlyStarts) Receive(*plain.Context, plain.ID, any)         { _ = n.leader }
func (timerByValue) Start(c *plain.Context)                        { c.SetTimer("round") }
func (timerByValue) Receive(*plain.Context, plain.ID, any)         {}
func (n timerByValue) Timeout(*plain.Context, string)              { _ = n.rounds }
func (n *sharesMap) Start(*plain.Context)                          { n.got = map[plain.ID]bool{} }
func (n sharesMap) Receive(_ *plain.Context, from plain.ID, _ any) { n.got[from] = true }
func (stateless) Start(c *plain.Context)                           { c.Send(1, 1) }
func (stateless) Receive(*plain.Context, plain.ID, any)            {}
func (n *ignoresOthers) Start(*plain.Context)                      { n.started = true }

func TestValueReceivers(t *testing.T) {
	for name, c := range map[string]struct {
		system *explore.System
		fails  bool
	}{
		"all handlers":         {plain.System(2, anything[byValue]()), true},
		"all but Start":        {plain.System(2, anything[onlyStarts]()), true},
		"with a timer":         {plain.System(2, anything[timerByValue]()), true},
		"a copy shares a map":  {plain.System(2, anything[sharesMap]()), false},
		"no state":             {plain.System(2, anything[stateless]()), false},
		"an inherited Receive": {plain.System(2, anything[ignoresOthers]()), false},
	} {
		r := &recorder{TB: t}
		plain.Check(r, c.system)
		if c.fails {
			require.Contains(t, r.failure, "Receive has a value receiver", name)
		} else {
			require.Empty(t, r.failure, name)
		}
	}
}
