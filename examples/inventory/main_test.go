//go:build extended

package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

func TestShop(t *testing.T) { synctest.Test(t, testShop) }

func testShop(t *testing.T) {
	network := transporttest.NewLocal(1)
	var nodes []*group.Counters
	for id := range machine.NodeID(3) {
		n, err := tenet.StartCounters(t.Context(), tenet.Config{
			ID: id + 1, Peers: tenet.Peers{1: "node1:1", 2: "node2:1", 3: "node3:1"},
			Folder: disktest.New(1).Folder(), Network: network.Host(fmt.Sprint("node", id+1)), SegmentBytes: 1 << 16,
		}, group.Config{})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, n.Shutdown(context.Background())) })
		nodes = append(nodes, n)
	}
	time.Sleep(time.Minute) // of virtual time, in which the nodes connect
	post := func(node int, path string) int {
		w := httptest.NewRecorder()
		shop(nodes[node-1]).ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, nil))
		return w.Code
	}
	for node := 1; node <= 3; node++ {
		require.Equal(t, http.StatusOK, post(node, "/lamps/10"))
	}
	network.Isolate("node3")
	require.Equal(t, http.StatusOK, post(1, "/lamps/-11"))
	require.Equal(t, http.StatusServiceUnavailable, post(2, "/lamps/-11"))
	require.Equal(t, http.StatusConflict, post(2, "/lamps/-20"))
	require.Equal(t, http.StatusBadRequest, post(2, "/lamps/many"))
}
