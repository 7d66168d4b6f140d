package group

import (
	"crypto/ed25519"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// PeerNetwork returns the network that a node with this key gives its host.
func PeerNetwork(t *testing.T, m Membership, key ed25519.PrivateKey) transport.Network {
	e, err := newEndpoint(&m, key, nil)
	require.NoError(t, err)
	return peerNetwork{e, func(int, net.Conn) {}}
}

// AnnounceDiscarded gives n a valid certificate, signed by the keys of nodes 1
// and 2, of a snapshot that no node stores.
func AnnounceDiscarded(n *Node, keys ...ed25519.PrivateKey) {
	c, signer := format.Certificate{Snapshot: format.Snapshot{Checkpoint: bft.Checkpoint{Height: 1 << 20}, Size: 1}}, *n.keys
	for i, key := range keys {
		signer.Own = key
		c.Signatures = append(c.Signatures, bft.Signature{Signer: machine.NodeID(i + 1), Bytes: signer.SignSnapshot(c.Snapshot)})
	}
	n.checkpoints.receive(4, format.Message{Kind: format.Stable, Certificate: c})
}

func TestABlockThatASnapshotCoversFreesThePool(t *testing.T) {
	n := &Node{pool: pool{entries: map[format.Signed]*pooled{}, used: make([]int, 1)}, backlog: backlog{executed: 8}}
	n.pool.add(&format.Batch{Signed: "x"})
	application{n}.Apply(bft.Commit{Checkpoint: bft.Checkpoint{Height: 8}, Commands: []string{"x"}})
	require.Zero(t, n.pool.used[0])
}

func TestReplayedBatchesChangeNoSession(t *testing.T) {
	table := make(sessions, 2)
	id := func(client uint32, generation, nonce, seq uint64) format.ID {
		return format.ID{Session: format.Session{Client: client, Generation: generation, Nonce: nonce}, Seq: seq}
	}
	table.record(id(1, 0, 1, 1), "of another key")
	for nonce := range uint64(maxSessions) {
		table.record(id(0, 0, nonce, 2), "first")
	}
	table.record(id(0, 0, 0, 5), "second")
	table.record(id(0, 0, 99, 1), "expires session 1")
	table = readSessions(wire.NewReader(table.appendTo(nil)), 2)
	require.Len(t, table[0].live, maxSessions)
	for _, c := range []struct {
		id       format.ID
		verdict  verdict
		response string
	}{
		{id(0, 0, 0, 5), obsolete, "second"},
		{id(0, 0, 0, 3), obsolete, ""},
		{id(0, 0, 0, 7), fresh, ""},
		{id(0, 0, 1, 2), obsolete, format.Response{ID: id(0, 0, 1, 2), Current: 1}.Encode()},
		{id(0, 1, 7, 1), fresh, ""},
		{id(0, 2, 7, 1), early, ""},
		{id(1, 0, 1, 1), obsolete, "of another key"},
	} {
		v, response := table.check(c.id)
		require.Equal(t, c.verdict, v, c.id)
		require.Equal(t, c.response, response, c.id)
	}
}

func TestAClientCannotFillThePoolOfAnother(t *testing.T) {
	p := pool{entries: map[format.Signed]*pooled{}, used: make([]int, 2)}
	b := &format.Batch{Signed: "x"}
	for ; p.wants(b); b.Signed += "x" {
		p.add(b)
	}
	require.Len(t, p.entries, poolBytes/minBatchBytes)
	require.True(t, p.wants(&format.Batch{ID: format.ID{Session: format.Session{Client: 1}}, Signed: format.Signed(strings.Repeat("y", format.MaxBatch))}))
	p.remove("x")
	require.True(t, p.wants(b))
}

func TestAWaitingBatchIsForwardedLessAndLessOften(t *testing.T) {
	p := pool{entries: map[format.Signed]*pooled{}, used: make([]int, 1)}
	p.add(&format.Batch{Signed: "x"})
	var forwarded []int
	for tick := 1; tick <= 200; tick++ {
		if len(p.tick(time.Second)) > 0 {
			forwarded = append(forwarded, tick)
		}
	}
	require.Equal(t, []int{2, 6, 14, 30, 62, 126, 190}, forwarded)
}

func TestDecodersRejectLongLists(t *testing.T) {
	for over := range 2 {
		_, err := format.DecodeBatch(format.Signed(wire.AppendList(format.ID{}.AppendTo(make([]byte, 64)), make([]format.Op, format.MaxOps+over))))
		require.Equal(t, over == 0, err == nil, err)
		_, err = format.DecodeResponse(format.Response{Results: make([]format.Result, format.MaxOps+over)}.Encode())
		require.Equal(t, over == 0, err == nil, err)
		for count, size := range map[int]int{format.MaxNodes + over: 64, 1: 64 + over} {
			c := format.Certificate{Signatures: slices.Repeat([]bft.Signature{{Bytes: strings.Repeat("s", size)}}, count)}
			_, err = format.DecodeMessage(format.Message{Certificate: c}.AppendTo(nil))
			require.Equal(t, over == 0, err == nil, err)
		}
	}
}

func FuzzDecoders(f *testing.F) {
	f.Add(format.Message{Kind: format.Chunk, Data: "data"}.AppendTo(nil))
	f.Add([]byte(format.Response{Results: []format.Result{{Text: "result"}}}.Encode()))
	f.Add(wire.AppendList(format.ID{}.AppendTo(make([]byte, 64)), []format.Op{{Text: "command"}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if m, err := format.DecodeMessage(b); err == nil {
			require.Equal(t, b, m.AppendTo(nil))
		}
		if r, err := format.DecodeResponse(string(b)); err == nil {
			require.Equal(t, string(b), r.Encode())
		}
		if batch, err := format.DecodeBatch(format.Signed(b)); err == nil {
			require.Equal(t, b[64:], wire.AppendList(batch.AppendTo(nil), batch.Ops))
		}
	})
}
