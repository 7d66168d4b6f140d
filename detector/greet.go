package detector

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Greet is the request to send one ping or heartbeat to a node that may be a
// member. If it runs, the two learn of each other. The response is the request.
type Greet struct{ ID machine.NodeID }

func (g Greet) String() string { return fmt.Sprint("greet ", g.ID) }

// AppendTo appends the canonical encoding to b.
func (g Greet) AppendTo(b []byte) []byte { return binary.AppendUvarint(b, uint64(g.ID)) }

func (p *Prober) greet(now time.Duration, id machine.RequestID, g Greet, out *machine.Output) {
	out.Action = ActionGreet
	p.send(g.ID, Ping{At: now, News: p.news(g.ID)}, out)
	out.Reply(id, g, 0)
}

func (w *Watcher) greet(id machine.RequestID, g Greet, out *machine.Output) {
	out.Action = ActionGreet
	w.beatTo(g.ID, out)
	out.Reply(id, g, 0)
}
