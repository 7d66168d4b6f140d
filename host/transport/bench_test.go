//go:build extended

package transport

import (
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"

	"github.com/tenet-go/tenet/machine"
)

// block is a message of some size, whose encoding costs a copy.
type block []byte

func (m *block) AppendTo(b []byte) []byte { return append(b, *m...) }
func (m *block) String() string           { return fmt.Sprintf("%d bytes", len(*m)) }

// on is a Handler of messages only.
type on func(b []byte)

func (f on) Message(_ machine.NodeID, _ uint64, b []byte) { f(b) }
func (on) Part(machine.NodeID, uint64, []byte, []byte)    {}
func (on) Serve(_ string, conn net.Conn)                  { conn.Close() }

// BenchmarkRoundTrip sends 64 bytes there and back, one at a time.
func BenchmarkRoundTrip(b *testing.B) {
	back := make(chan struct{}, 1)
	var nodes []*Transport
	m := make(block, 64)
	ready := make(chan struct{})
	nodes = onLoopback(b, 2, []Handler{
		on(func([]byte) { back <- struct{}{} }),
		on(func([]byte) { <-ready; nodes[1].Send(1, 1, &m) }),
	}, nil)
	close(ready)
	nodes[0].Send(2, 1, &m)
	<-back
	b.ReportAllocs()
	for b.Loop() {
		nodes[0].Send(2, 1, &m)
		<-back
	}
}

// BenchmarkRoundTripPlain measures what the operating system alone needs for
// the same number of bytes.
func BenchmarkRoundTripPlain(b *testing.B) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		for m := make([]byte, headerSize+1+64); err == nil; {
			if _, err = io.ReadFull(c, m); err == nil {
				_, err = c.Write(m)
			}
		}
	}()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		b.Fatal(err)
	}
	m := make([]byte, headerSize+1+64)
	for b.Loop() {
		if _, err := c.Write(m); err != nil {
			b.Fatal(err)
		}
		if _, err := io.ReadFull(c, m); err != nil {
			b.Fatal(err)
		}
	}
	c.Close()
	<-done
}

// BenchmarkThroughput sends as much as arrives, with 1 MiB on the way.
func BenchmarkThroughput(b *testing.B) {
	for _, size := range []int{64, 1024} {
		b.Run(fmt.Sprintf("%dB", size), func(b *testing.B) {
			var arrived atomic.Int64
			more := make(chan struct{}, 1)
			nodes := onLoopback(b, 2, []Handler{on(nil), on(func([]byte) {
				if arrived.Add(1)%256 == 0 {
					signal(more)
				}
			})}, nil)
			m := make(block, size)
			inFlight := int64(1 << 20 / size)
			sent := int64(0)
			send := func() {
				for sent-arrived.Load() >= inFlight {
					<-more
				}
				nodes[0].Send(2, 1, &m)
				sent++
			}
			for range 2 * inFlight {
				send()
			}
			b.ReportAllocs()
			b.SetBytes(int64(size))
			for b.Loop() {
				send()
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "messages/s")
			if dropped := nodes[0].Stats()[2].Dropped; dropped > 0 {
				b.Fatalf("%d messages were dropped", dropped)
			}
		})
	}
}
