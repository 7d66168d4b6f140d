package bench

import (
	"bytes"
	"context"
	"net"
	"time"

	"github.com/tenet-go/tenet/internal/loopback"
)

// network holds the addresses of a cluster, which outlast a restart. With a
// delay, a proxy in front of each node holds back the bytes in both directions.
type network struct {
	peers []string
	// listen maps the address of a proxy to the listen address of its node.
	listen map[string]string
}

// newNetwork returns a network whose proxies run until ctx is done.
func newNetwork(ctx context.Context, delay time.Duration) (*network, error) {
	all, err := loopback.Addresses(6) // etcd needs two for each node
	if err != nil || delay == 0 {
		return &network{peers: all}, err
	}
	n := &network{peers: all[:3], listen: map[string]string{}}
	for i, peer := range n.peers {
		listener, err := net.Listen("tcp", peer)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = listener.Close() })
		n.listen[peer] = all[3+i]
		go proxy(listener, n.listen[peer], delay)
	}
	return n, nil
}

// addresses returns the addresses that the nodes dial.
func (n *network) addresses(count int) ([]string, error) { return n.peers[:count], nil }

// proxy forwards connections to target until the listener is closed.
func proxy(listener net.Listener, target string, delay time.Duration) {
	for {
		in, err := listener.Accept()
		if err != nil {
			return
		}
		out, err := net.Dial("tcp", target)
		if err != nil {
			_ = in.Close()
			continue
		}
		go forward(out, in, delay)
		go forward(in, out, delay)
	}
}

// forward writes each byte at least delay after it was read. It goes on reading
// meanwhile, so the delay does not limit the bandwidth.
func forward(to, from net.Conn, delay time.Duration) {
	type packet struct {
		due  time.Time
		data []byte
	}
	inFlight := make(chan packet, 4096)
	go func() {
		defer close(inFlight)
		buffer := make([]byte, 256<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			inFlight <- packet{time.Now().Add(delay), bytes.Clone(buffer[:n])}
		}
	}()
	for p := range inFlight {
		time.Sleep(time.Until(p.due))
		if _, err := to.Write(p.data); err != nil {
			_ = from.Close()
		}
	}
	_ = to.Close()
}
