package detector

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// greeting is the request to send one ping or heartbeat to a node that may be a
// member. If it runs, the two learn of each other. The response is the request.
type greeting struct{ to machine.NodeID }

// Greeting is for Tenet's own services. It returns the request to greet a node.
func Greeting(_ private.Key, to machine.NodeID) machine.Op { return greeting{to} }

func (g greeting) String() string { return fmt.Sprint("greet ", g.to) }

// AppendTo appends the canonical encoding to b.
func (g greeting) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(g.to)) }

func (p *Prober) greet(now time.Duration, id machine.RequestID, g greeting, out *machine.Output) {
	out.Action = actionGreet
	p.send(g.to, Ping{At: now, News: p.news(g.to)}, out)
	out.Reply(id, g, 0)
}

func (w *Watcher) greet(id machine.RequestID, g greeting, out *machine.Output) {
	out.Action = actionGreet
	w.beatTo(g.to, out)
	out.Reply(id, g, 0)
}
