package faults

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/faulttest"
)

// With this seed, the partition hits the primary.
var seed = flag.Uint64("seed", 1, "the seed of TestSoak and of the tests of a slow failover; 0 picks one for each run")

// pairClient is the port of a server of a pair.
type pairClient string

func connectPair(_ context.Context, n *faulttest.Node) (pairClient, error) {
	return pairClient(n.Port("http")), nil
}

func (c pairClient) Write(ctx context.Context, key, value int) error {
	_, err := send(ctx, string(c), fmt.Sprint("write ", key, value))
	return err
}

func (c pairClient) Read(ctx context.Context, key int) (int, error) {
	value, err := send(ctx, string(c), fmt.Sprint("read ", key))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(cmp.Or(value, "0"))
}

// slowFailover returns a run of a pair whose reads are "local" or "confirmed".
func slowFailover(reads string) faulttest.Config {
	command := func(n *faulttest.Node) []string {
		role, peer := "primary", n.Cluster[1]
		if n.ID == 2 {
			role, peer = "standby", n.Cluster[0]
		}
		return []string{os.Args[0], "pair", role, reads, n.Port("http"), peer.ProxyPort("http")}
	}
	return faulttest.Config{
		Nodes: 2, Command: command, Workload: faulttest.Register(connectPair),
		Faults: []faulttest.Fault{faulttest.Partition}, Seed: *seed,
		// A short timeout gives the old primary's clients many reads between their writes.
		Operations: 200, Timeout: 300 * time.Millisecond,
	}
}

func TestSlowFailoverHasStaleReads(t *testing.T) {
	needServers(t)
	require.Contains(t, violation(t, slowFailover("local")), "read")
}

func TestSlowFailoverOutlastsShortFaults(t *testing.T) {
	needServers(t)
	c := slowFailover("local")
	c.Outage = 2 * time.Second
	report, err := faulttest.Run(t.Context(), c)
	require.NoError(t, err)
	t.Log(report)
	require.Contains(t, report.Faults()[0].Warning, "raise Outage")
}

func TestSlowFailoverWithConfirmedReads(t *testing.T) {
	needServers(t)
	faulttest.Check(t, slowFailover("confirmed"))
}
