package group_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

// The heartbeats of node 4 arrive, but nothing can be sent to it.
func TestANodeThatNobodyCanDialIsSuspected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4, group.Config{Replicas: 2, Sloppy: true})
		c.put(1, "key", "value")
		c.network.Name(name(4), "nowhere")
		for id := range machine.NodeID(3) {
			c.network.Reset(name(id+1), name(4))
		}
		time.Sleep(10 * time.Second)
		require.Equal(t, []machine.NodeID{4}, c.status(1).Suspects)
		for i := range 32 {
			c.put(1, fmt.Sprint("key", i), "value")
		}

		c.network.Name(name(4), name(4))
		time.Sleep(10 * time.Second)
		require.Empty(t, c.status(1).Suspects)
	})
}
