package gossip

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
)

func TestFaultsOfAReaderDoNotReachTheNode(t *testing.T) {
	for name, loop := range map[string]func(t *testing.T, n *Node, body func()){
		"Events": func(t *testing.T, n *Node, body func()) {
			for range n.Events(t.Context()) {
				body()
			}
		},
		"Messages": func(t *testing.T, n *Node, body func()) {
			for range n.Messages(t.Context()) {
				body()
			}
		},
	} {
		virtual(t, func(t *testing.T, on func(string, Config) *Node) {
			var fault faulty.Fault
			defer fault.Repair()
			a, b := on("a", Config{}), on("b", Config{})
			read := func() { loop(t, a, func() { fault.In(name) }) }
			a.Messages(t.Context()) // from now on, they are kept
			require.NoError(t, b.Broadcast([]byte("first")))
			fault.Panic(name)
			require.PanicsWithValue(t, faulty.Value, read, name)

			fault.Block(name)
			go read()
			require.NoError(t, b.Broadcast([]byte("second")))
			c := on("c", Config{})
			time.Sleep(time.Minute)
			require.Len(t, a.Members(), 3, name)
			require.Len(t, c.Members(), 3, name)
			require.NoError(t, a.Close())
		})
	}
}
