package replicated_test

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// foreignLog stands for a log from another module.
type (
	foreignLog   struct{ replog.Protocol }
	foreignCodec struct{ machine.Codec }
)

func (foreignLog) Codec() machine.Codec { return &foreignCodec{} }

// The texts are those that commit 20c9781 sends in the handshake. Released
// nodes refuse a node that sends another one.
func TestHandshakeSettings(t *testing.T) {
	chain := func(c replicated.LogConfig) (replog.Protocol, error) {
		return vr.New(vr.Config{Strategy: vr.Chain, Nodes: c.Nodes})
	}
	foreign := func(replicated.LogConfig) (replog.Protocol, error) { return foreignLog{}, nil }
	for want, c := range map[string]replicated.Config{
		"log raft, first nodes [1 2]":       {Log: replicated.Raft},
		"log multipaxos, first nodes [1 2]": {Log: replicated.MultiPaxos},
		"log replicated_test":               {Log: foreign}, // the package of its codec

		"log raft, leases for an election timeout of 1s, first nodes [1 2]":       {Log: replicated.Raft, Leases: true},
		"log multipaxos, leases for an election timeout of 1s, first nodes [1 2]": {Log: replicated.MultiPaxos, Leases: true},
		"log vr, leases for an election timeout of 1.5s":                          {Log: chain, ElectionTimeout: 1500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			network := transporttest.NewLocal(1)
			peer, err := network.Host("b").Listen("b:1")
			require.NoError(t, err)
			defer peer.Close()
			c.ID, c.Peers, c.SegmentBytes = 1, replicated.Peers{1: "a:1", 2: "b:1"}, 4096
			c.Folder, c.Network = disktest.New(1).Folder(), network.Host("a")
			c.SetCreation(private.Key{}, creation.Rule{Mode: creation.AtOnce}) // the peer is no node
			s, err := replicated.Open(c)
			require.NoError(t, err)
			defer func() { require.NoError(t, s.Close()) }()
			var hello []byte
			for hello == nil || bytes.Contains(hello, []byte("host: ")) { // surveys come first
				conn, err := peer.Accept()
				require.NoError(t, err)
				hello, _ = io.ReadAll(conn) // until the node's handshake times out
				require.NoError(t, conn.Close())
			}
			require.Contains(t, string(hello), string([]byte{byte(len(want)), 0})+want, "the text follows its 16-bit length")
		})
	}
}
