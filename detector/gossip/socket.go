package gossip

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"syscall"

	"github.com/tenet-go/tenet/internal/lookup"
)

// Socket is a member's access to the network. It must be safe for concurrent use.
// Package host/transport/transporttest has one for tests.
type Socket interface {
	// Addr returns the address at which other sockets reach this one.
	Addr() string
	// Send sends a datagram, without waiting for the receiver.
	Send(addr string, datagram []byte) error
	// Receive waits for a datagram, and truncates it to the buffer. After Close,
	// it returns net.ErrClosed.
	Receive(buffer []byte) (n int, source string, err error)
	// Resolve returns the addresses of a "host:port".
	Resolve(ctx context.Context, seed string) ([]string, error)
	// Refuses reports whether a host responds, before ctx ends, that the port of
	// addr is closed. A socket that cannot find out returns false.
	Refuses(ctx context.Context, addr string) bool
	Close() error
}

// receiveBuffer is the requested size of the kernel's buffer.
const receiveBuffer = 2 << 20

type udpSocket struct {
	*net.UDPConn
	bound netip.AddrPort
	addr  string
}

func listenUDP(listen, advertise string) (Socket, error) {
	conn, err := net.ListenPacket("udp", listen)
	if err != nil {
		return nil, err
	}
	s := &udpSocket{conn.(*net.UDPConn), conn.LocalAddr().(*net.UDPAddr).AddrPort(), advertise}
	_ = s.SetReadBuffer(receiveBuffer) // a smaller buffer only loses more of a burst
	if advertise != "" {
		return s, nil
	}
	ip := s.bound.Addr()
	if ip.IsUnspecified() {
		addrs, err := net.InterfaceAddrs()
		if err != nil {
			return nil, errors.Join(fmt.Errorf("cannot list the network interfaces: %w; set Advertise", err), s.Close())
		}
		ip = preferredIP(addrs)
	}
	s.addr = formatAddr(ip, s.bound.Port())
	return s, nil
}

// preferredIP returns the first private address, or else the first global one,
// or else the loopback address.
func preferredIP(addrs []net.Addr) netip.Addr {
	var ips []netip.Addr
	for _, addr := range addrs {
		if prefix, err := netip.ParsePrefix(addr.String()); err == nil && prefix.Addr().IsGlobalUnicast() {
			ips = append(ips, prefix.Addr())
		}
	}
	if at := slices.IndexFunc(ips, netip.Addr.IsPrivate); at >= 0 {
		return ips[at]
	}
	if len(ips) > 0 {
		return ips[0]
	}
	return netip.AddrFrom4([4]byte{127, 0, 0, 1})
}

func formatAddr(ip netip.Addr, port uint16) string {
	return netip.AddrPortFrom(ip.Unmap(), port).String()
}

func (s *udpSocket) Addr() string { return s.addr }

func (s *udpSocket) Send(addr string, datagram []byte) error {
	to, err := netip.ParseAddrPort(addr)
	if err == nil {
		_, err = s.WriteToUDPAddrPort(datagram, to)
	}
	return err
}

func (s *udpSocket) Receive(buffer []byte) (int, string, error) {
	n, source, err := s.ReadFromUDPAddrPort(buffer)
	return n, formatAddr(source.Addr(), source.Port()), err
}

func (*udpSocket) Resolve(ctx context.Context, seed string) (addrs []string, err error) {
	host, port, err := splitSeed(seed)
	if err != nil {
		return nil, err
	}
	ips, err := lookup.Host(ctx, host)
	for _, text := range ips {
		ip, _ := netip.ParseAddr(text) // the resolver has formatted it
		addrs = append(addrs, formatAddr(ip, port))
	}
	return addrs, err
}

// Refuses uses a socket of its own, because only a connected socket portably
// receives ICMP port unreachable.
func (s *udpSocket) Refuses(ctx context.Context, addr string) bool {
	to, err := netip.ParseAddrPort(addr)
	if err != nil {
		return false
	}
	var from *net.UDPAddr
	if ip := s.bound.Addr(); !ip.IsUnspecified() {
		from = net.UDPAddrFromAddrPort(netip.AddrPortFrom(ip, 0))
	}
	conn, err := net.DialUDP("udp", from, net.UDPAddrFromAddrPort(to))
	if err != nil {
		return false
	}
	defer conn.Close() //nolint:errcheck // the probe has its result
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	knock := []byte{formatKnock}
	if _, err = conn.Write(knock); err == nil {
		_, err = conn.Read(knock)
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}
