package plain

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
)

type (
	byValue       struct{ leader bool }
	onlyStarts    struct{ leader bool }
	timerByValue  struct{ rounds [2]int }
	sharesMap     struct{ got map[ID]bool }
	stateless     struct{}
	ignoresOthers struct {
		stateless
		started bool
	}
)

func (byValue) Start(c *Context)                       { c.Send(1, 1) }
func (n byValue) Receive(*Context, ID, any)            { _ = n.leader }
func (*onlyStarts) Start(c *Context)                   { c.Send(1, 1) }
func (n onlyStarts) Receive(*Context, ID, any)         { _ = n.leader }
func (timerByValue) Start(c *Context)                  { c.SetTimer("round") }
func (timerByValue) Receive(*Context, ID, any)         {}
func (n timerByValue) Timeout(*Context, string)        { _ = n.rounds }
func (n *sharesMap) Start(*Context)                    { n.got = map[ID]bool{} }
func (n sharesMap) Receive(_ *Context, from ID, _ any) { n.got[from] = true }
func (stateless) Start(c *Context)                     { c.Send(1, 1) }
func (stateless) Receive(*Context, ID, any)            {}
func (n *ignoresOthers) Start(*Context)                { n.started = true }

func TestValueReceivers(t *testing.T) {
	for name, c := range map[string]struct {
		system *explore.System
		fails  bool
	}{
		"all handlers":         {System(2, anything[byValue]()), true},
		"all but Start":        {System(2, anything[onlyStarts]()), true},
		"with a timer":         {System(2, anything[timerByValue]()), true},
		"a copy shares a map":  {System(2, anything[sharesMap]()), false},
		"no state":             {System(2, anything[stateless]()), false},
		"an inherited Receive": {System(2, anything[ignoresOthers]()), false},
	} {
		r := &recorder{TB: t}
		Check(r, c.system)
		if c.fails {
			require.Contains(t, r.failure, "Receive has a value receiver", name)
		} else {
			require.Empty(t, r.failure, name)
		}
	}
}
