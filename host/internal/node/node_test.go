package node

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

type table = map[machine.NodeID]string

func TestCheckPeers(t *testing.T) {
	for name, c := range map[string]struct {
		config Config
		valid  bool
	}{
		"an own address that is not advertised": {Config{Peers: table{1: "one"}}, true},
		"an own address that is advertised":     {Config{Peers: table{1: "one"}, Dynamic: true}, false},
		"a shared address":                      {Config{Peers: table{1: "a:1", 2: "a:1"}}, false},
		"the address of a replaced node":        {Config{Peers: table{1: "a:1", 2: "a:1"}, Join: true}, true},
		"any port":                              {Config{Peers: table{1: "a:0", 2: "a:0"}}, true},
	} {
		c.config.ID = 1
		require.Equal(t, c.valid, c.config.CheckPeers() == nil, name)
	}
}

func TestReachable(t *testing.T) {
	for listen, want := range map[string]bool{"": false, ":1": true, "a:0": false, "localhost:1": false, "[::1]:1": false} {
		require.Equal(t, want, Config{Listen: listen}.Reachable(), listen)
	}
}
