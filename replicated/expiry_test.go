package replicated_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// slowSum takes a second to return a large result for the command "slow".
type slowSum struct{ sum }

func (s *slowSum) Apply(index uint64, command string) string {
	if command != "slow" {
		return s.sum.Apply(index, command)
	}
	time.Sleep(time.Second) // virtual
	return strings.Repeat("r", 1000)
}

// versionLimit is a network whose connections offer at most one version of the protocol.
type versionLimit struct {
	transport.Network
	version uint16
}

func (l versionLimit) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := l.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return limitedConn{conn, l.version}, nil
}

type limitedConn struct {
	net.Conn
	version uint16
}

// Write changes a handshake, which has a magic, a length, fields and their checksum.
func (c limitedConn) Write(b []byte) (int, error) {
	const magic = "tenet\x00\r\n"
	if !bytes.HasPrefix(b, []byte(magic)) {
		return c.Conn.Write(b)
	}
	hello := bytes.Clone(b)
	end := len(hello) - crc32.Size
	fields := hello[len(magic)+2 : end]
	binary.LittleEndian.PutUint16(fields[2:], c.version) // it follows the lowest version
	binary.LittleEndian.PutUint32(hello[end:], crc32.Checksum(fields, crc32.MakeTable(crc32.Castagnoli)))
	return c.Conn.Write(hello)
}

// A released follower may have assumed the timeout for a caller that waits for longer. If
// its late results were dropped, that caller would retry for as long as the delay lasts.
func TestALateResultIsDroppedOnlyForAFollowerOfThisRelease(t *testing.T) {
	for name, test := range map[string]struct {
		version uint16
		dropped uint64
	}{
		"this release": {version: 5, dropped: 1},
		"234cdcbd":     {version: 4, dropped: 0},
		"d16ed477":     {version: 2, dropped: 0},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s sums) {
				var nodes []*replicated.Node
				for id := machine.NodeID(1); id <= 2; id++ {
					c := s.config(id, 1, 2)
					c.Network = versionLimit{c.Network, test.version}
					n, err := replicated.Start(t.Context(), &slowSum{}, c)
					require.NoError(t, err)
					nodes = append(nodes, n)
				}
				defer s.close(nodes...)
				leader, follower := nodes[0], nodes[1]
				s.add(leader, "1", "1")
				// The follower opens its session first, so that the late result is that of its
				// first command for this leader, which has announced nothing yet.
				require.NoError(t, leader.Transfer(t.Context(), 2))
				s.add(follower, "1", "2")
				require.NoError(t, leader.Transfer(t.Context(), 1))
				dropped := func() uint64 {
					status, err := leader.Status()
					require.NoError(t, err)
					return status.Peers[0].Dropped
				}
				before := dropped()

				hasty, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
				defer cancel()
				_, err := follower.Do(hasty, "slow")
				require.ErrorIs(t, err, replicated.ErrUnknown)
				s.add(follower, "1", "3") // its result follows the late one
				require.Equal(t, test.dropped, dropped()-before)
			})
		})
	}
}
