package mesh

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
)

const (
	header    = "\x00\x00\x00\x01\x00\x00\x00\x02"
	handshake = header + "\x00\x00\x00\x03\x00\x00\x00\x00\x00\x00\x00\x04\x00\x00\x00\x00\x00\x00\x00\x05"
)

// version1 has a packet of each kind from 1 to 2, and its encoding.
var version1 = []struct {
	packet
	bytes string
}{
	{packet{kind: hello, via: 3, nonce: 4, cookie: 5}, "\x01" + handshake},
	{packet{kind: challenge, via: 3, nonce: 4, cookie: 5}, "\x02" + handshake},
	{packet{kind: intro, via: 3, nonce: 4, cookie: 5, card: card{Member{"n", "a", "m"}, 6, 7, 8, 9}}, "\x03" + handshake + "\x01n\x01a\x01m\x06\x07\x08\x09"},
	{packet{kind: welcome, via: 3, nonce: 4, cookie: 5}, "\x04" + handshake + "\x00\x00\x00\x00\x00\x00\x00"},
	{packet{kind: clash, via: 3, nonce: 4, cookie: 5}, "\x05" + handshake},
	{packet{kind: swim, digest: 3, message: detector.Ping{At: 5}}, "\x06" + header + "\x00\x00\x00\x03\x04\x01\x05\x00\x00"},
	{packet{kind: stranger}, "\x07" + header},
	{packet{kind: gone}, "\x08" + header},
	{packet{kind: pull, after: 3, buckets: []uint32{4}}, "\x09" + header + "\x00\x00\x00\x03\x01\x00\x00\x00\x04"},
	{packet{kind: page, after: 3, entries: []entry{{4, 5, "a"}}}, "\x0a" + header + "\x00\x00\x00\x03\x01\x00\x00\x00\x04\x05\x01a"},
	{packet{kind: rumors, broadcasts: []broadcast{{3, 4, "p"}}}, "\x0b" + header + "\x01\x00\x00\x00\x03\x04\x01p"},
	{packet{kind: evict}, "\x0c" + header},
}

func TestTheWireFormatIsStable(t *testing.T) {
	for _, c := range version1 {
		c.from, c.to = 1, 2
		require.Equal(t, c.bytes, string(c.encode()))
	}
}

func TestTheLargestUpdatesFit(t *testing.T) {
	n := newWorld(t, 2).at["m0"]
	largest := detector.News{Member: detector.Member{ID: math.MaxUint32, Incarnation: math.MaxInt64}, By: math.MaxUint32}
	n.sendSwim(n.live[0], detector.Ack{At: math.MaxInt64, For: math.MaxUint32, Of: math.MaxUint32, News: slices.Repeat([]detector.News{largest}, 3*maxNews)})
	sends := n.Take().Sends
	require.Len(t, sends, 3)
	for _, s := range sends {
		require.LessOrEqual(t, len(s.Packet), MaxPacket)
	}
}

func TestWindow(t *testing.T) {
	var w window
	random, seen, highest := rand.New(rand.NewPCG(1, 1)), map[uint64]bool{}, uint64(0)
	for i := range uint64(20_000) {
		seq := 1 + i/2 + i/5000*3*windowSize + random.Uint64N(windowSize+100)
		require.Equal(t, !seen[seq] && seq+windowSize > highest, w.add(seq))
		seen[seq], highest = true, max(highest, seq)
	}
}

// FuzzReceive checks that a packet from outside the cluster is not amplified, and
// that one from a member causes no panic and no malformed packet.
func FuzzReceive(f *testing.F) {
	for _, c := range version1 {
		f.Add([]byte(c.bytes))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := decode(b)
		if err != nil {
			return
		}
		require.Equal(t, b, p.encode())
		w := newWorld(t, 3)
		n := w.at["m0"]
		p.from = 1
		for range 2 { // to another process, and to this one
			require.NoError(t, n.Receive(w.now, "outside", p.encode()))
			sent := 0
			for _, s := range n.Take().Sends {
				sent += len(s.Packet)
			}
			require.LessOrEqual(t, sent, len(b))
			require.Empty(t, n.greetings.active)
			p.to = n.id
		}
		p.from = w.at["m1"].id
		w.send("m1", Send{"m0", p.encode()})
		w.run(2 * time.Second)
	})
}
