//go:build extended

package remedies

import (
	"fmt"
	"net"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

var _ = register(remedy{
	name:   "a node's own name on loopback",
	advice: []string{"or set Listen (flag -listen) to %q and keep advertising %s; then restart the node"},
	manual: []quote{{"operate/cluster.md", "listen on all interfaces with `-listen :7001`. Then restart the node."}},
	on:     []service{onRaft, onChain},
	// The peers have IP addresses, so that the check needs no real resolver.
	prepare: func(w *world) {
		for _, id := range w.founders[1:] {
			w.servers[id].host = fmt.Sprint("203.0.113.", id)
		}
		for _, id := range w.founders {
			w.servers[id].peers = w.peersOf(w.founders...)
		}
	},
	cause:  func(w *world) { restartOnDebian(w, "n1:1", false) },
	follow: func(w *world) { restartOnDebian(w, ":1", false) },
	harmless: func(w *world) {
		restartOnDebian(w, "n1:1", true)
		w.pass(20 * time.Second)
		// A proxy has shown that it works, so an outage of the peers changes nothing.
		w.stop(2, 3)
		w.pass(20 * time.Second)
		restartOnDebian(w, "127.0.1.1:1", true)
		w.pass(20 * time.Second)
		w.start(2, 3)
	},
})

func restartOnDebian(w *world, listen string, proxied bool) {
	w.stop(1)
	w.servers[1].edit = func(c *replicated.Config) {
		c.Listen = listen
		c.Network = debian{c.Network, proxied}
	}
	w.start(1)
}

// debian is a machine whose name resolves to 127.0.1.1. Other machines reach that
// address only if it is proxied.
type debian struct {
	transport.Network
	proxied bool
}

func (d debian) Scheduler() *sched.Scheduler { return sched.Of(d.Network) }

func (d debian) Listen(address string) (net.Listener, error) {
	if address == ":1" {
		return d.Network.Listen(address)
	}
	if !d.proxied {
		address = ":0"
	}
	l, err := d.Network.Listen(address)
	return loopbackListener{l}, err
}

type loopbackListener struct{ net.Listener }

func (loopbackListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 1, 1), Port: 1} }
