package memberlist

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/tenet-go/tenet/bench/detector/group"
)

// network joins the transports of a group. No socket is opened: addresses are
// only names.
type network struct {
	begin  time.Time
	killed bool // see group.Script

	mu         sync.Mutex
	rules      *group.Network
	record     *group.Record
	transports []*transport
}

func (n *network) now() time.Duration { return time.Since(n.begin) }

// datagram notes that a member sends a datagram, and returns how long it takes.
func (n *network) datagram(from, to, bytes int) (after time.Duration, arrives bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := n.now()
	n.record.Sent(now, bytes, false)
	at, arrives := n.rules.Datagram(now, from, to)
	return at - now, arrives
}

// stream is the same for a part of a stream.
func (n *network) stream(from, to, bytes int) (after time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := n.now()
	n.record.Sent(now, bytes, true)
	return n.rules.Stream(now, from, to) - now
}

// transport is that of one member. It implements memberlist.Transport.
type transport struct {
	network *network
	member  int
	packets chan *memberlist.Packet
	streams chan net.Conn
	closed  chan struct{}
	once    sync.Once
}

func (n *network) transport(member int) *transport {
	t := &transport{
		network: n, member: member, closed: make(chan struct{}),
		packets: make(chan *memberlist.Packet), streams: make(chan net.Conn),
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.transports[member] = t
	return t
}

const port = 7946

// address returns the address of a member, in a network for documentation.
func address(member int) net.IP { return net.IPv4(10, byte(member>>16), byte(member>>8), byte(member)) }

func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return address(t.member), port, nil
}

// find returns the transport with an address.
func (t *transport) find(addr string) (*transport, error) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	member := 0
	for _, part := range strings.Split(host, ".")[1:] {
		n, err := strconv.Atoi(part)
		if err != nil {
			return nil, err
		}
		member = member<<8 | n
	}
	t.network.mu.Lock()
	defer t.network.mu.Unlock()
	if member >= len(t.network.transports) || t.network.transports[member] == nil {
		return nil, fmt.Errorf("nobody has the address %s", addr)
	}
	return t.network.transports[member], nil
}

func (t *transport) WriteTo(b []byte, addr string) (time.Time, error) {
	now := time.Now()
	to, err := t.find(addr)
	if err != nil {
		return now, err
	}
	after, arrives := t.network.datagram(t.member, to.member, len(b))
	if !arrives {
		return now, nil
	}
	packet := &memberlist.Packet{Buf: append([]byte(nil), b...), From: &net.UDPAddr{IP: address(t.member), Port: port}}
	time.AfterFunc(after, func() {
		packet.Timestamp = time.Now()
		select {
		case to.packets <- packet:
		case <-to.closed:
		}
	})
	return now, nil
}

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }

// DialTimeout connects after a round trip. A member that has crashed does not
// answer, but its host may refuse.
func (t *transport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	to, err := t.find(addr)
	if err != nil {
		return nil, err
	}
	roundTrip := t.network.stream(t.member, to.member, 0) + t.network.stream(to.member, t.member, 0)
	failed := &net.OpError{Op: "dial", Net: "tcp", Err: fmt.Errorf("%s does not answer", addr)}
	select {
	case <-to.closed:
		if t.network.killed {
			timeout = min(timeout, roundTrip)
		}
		time.Sleep(timeout)
		return nil, failed
	default:
	}
	if roundTrip > timeout {
		time.Sleep(timeout)
		return nil, failed
	}
	time.Sleep(roundTrip)
	here, remote := connect(t, to)
	select {
	case to.streams <- remote:
		return here, nil
	case <-to.closed:
		return nil, failed
	case <-t.closed:
		return nil, failed
	}
}

func (t *transport) Shutdown() error {
	t.once.Do(func() { close(t.closed) })
	return nil
}
