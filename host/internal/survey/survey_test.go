package survey

import (
	"context"
	"encoding/json"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Release 7 takes a missing field for unknown.
func TestTheLackOfAQuorumIsSent(t *testing.T) {
	text, err := json.Marshal(Description{Node: 1})
	require.NoError(t, err)
	require.Contains(t, string(text), `"quorum":false`)
}

type table = map[machine.NodeID]string

// clientOf returns a Client of node 1. A node without a description never responds.
func clientOf(nodes map[string]*Description) Client {
	return Client{Self: 1, Dial: func(_ context.Context, address string) (net.Conn, error) {
		near, far := net.Pipe()
		if d := nodes[address]; d != nil {
			go d.Send(nil, far)
		}
		return near, nil
	}}
}

func TestHowLongASurveyWaitsForASilentPeer(t *testing.T) {
	client := clientOf(map[string]*Description{"two": {Node: 2, DirectoryIDs: table{1: "a"}}})
	for name, c := range map[string]struct {
		directory string
		awaitAll  bool
		want      time.Duration
	}{
		"recognized":     {"a", false, grace},
		"not recognized": {"b", false, Timeout},
		"empty":          {"", false, Timeout},
		"suspicious":     {"a", true, Timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			own := &Description{Node: 1, DirectoryIDs: table{1: c.directory}}
			begun := time.Now()
			result := client.Survey(t.Context(), own, Sought(table{2: "two", 3: "three"}), c.awaitAll)
			require.Equal(t, c.want, time.Since(begun), name)
			require.Len(t, result.Responses, 1)
			require.Error(t, result.Errors[3])
		})
	}
}

func TestAnotherNodeAtAPeersAddressCountsOnlyForAnEmptyNode(t *testing.T) {
	client := clientOf(map[string]*Description{"two": {Node: 9}})
	targets := Sought(table{2: "two"})
	require.Empty(t, client.Survey(t.Context(), &Description{Node: 1, DirectoryIDs: table{1: "a"}}, targets, false).Responses)
	require.Len(t, client.Survey(t.Context(), &Description{Node: 1}, targets, false).Responses, 1)
}
