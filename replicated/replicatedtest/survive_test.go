//go:build extended

package replicatedtest_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// Of five nodes three are lost for good. One of the other two was cut off for long
// and had just begun to catch up, under a later leader; only the other one has all
// that was acknowledged.
func TestWhatTwoOfFiveNodesHaveIsRecovered(t *testing.T) {
	sample.Deep(t)
	const commands = 100
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			config := replicatedtest.Config{Nodes: 5, App: newCounter, Seed: 1, Change: func(c *replicated.Config) { c.Log = l.log }}
			replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
				first := c.Leader()
				late := first%5 + 1
				c.Isolate(late)
				for i := 1; i <= commands; i++ {
					result, err := c.Node(first).Do(t.Context(), strings.Repeat("0", 40_000)+"1")
					require.NoError(t, err)
					require.Equal(t, strconv.Itoa(i), result)
				}
				time.Sleep(3 * time.Second) // all but one know what is committed
				c.Crash(first)
				second := c.Leader()
				c.Network.Slow(replicatedtest.Host(second), replicatedtest.Host(late), 1_000_000)
				c.Rejoin(late)
				for last := uint64(0); last < 10; time.Sleep(10 * time.Millisecond) {
					s, err := c.Node(late).Status()
					require.NoError(t, err)
					last = s.Last
				}
				var complete machine.NodeID
				for id := machine.NodeID(1); id <= 5; id++ {
					if id != first && id != second && id != late {
						complete = id
					}
				}
				for id := machine.NodeID(1); id <= 5; id++ {
					if id != first {
						c.Crash(id)
					}
				}
				folder := func(id machine.NodeID) replicated.Config { return replicated.Config{Folder: c.Disk(id).Folder()} }
				survivor := late // which takes from the other one what it lacks, if the log can do that
				if err := replicated.Recover(folder(late), folder(complete)); err != nil {
					require.ErrorContains(t, err, "recover the former")
					survivor = complete
					require.NoError(t, replicated.Recover(folder(complete), folder(late)))
				}
				sole := folder(survivor)
				sole.ID, sole.Log, sole.Network = survivor, l.log, c.Network.Host(replicatedtest.Host(survivor))
				sole.Peers = replicated.Peers{survivor: replicatedtest.Host(survivor) + ":7000"}
				app := newCounter()
				n, err := replicated.Start(t.Context(), app, sole)
				require.NoError(t, err)
				result, err := n.Do(t.Context(), "1")
				require.NoError(t, err)
				require.Equal(t, strconv.Itoa(commands+1), result)
				require.NoError(t, n.Close(t.Context()))
			})
		})
	}
}
