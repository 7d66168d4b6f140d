package discovery_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestFaultsInTheReportOfAFeed(t *testing.T) {
	for name, test := range map[string]struct {
		inject           func(*faulty.Fault, string)
		backends, stacks int
	}{
		"panic": {inject: (*faulty.Fault).Panic, backends: 2, stacks: 1},
		"block": {inject: (*faulty.Fault).Block, backends: 1},
	} {
		t.Run(name, func(t *testing.T) {
			log := logtest.Default(t)
			singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
				var fault faulty.Fault
				test.inject(&fault, "report")
				store, pool := at(c.Leader()), balance.New(nil, balance.RoundRobin)
				put(t, store, "api/a", `{"Address": "a:1"}`)
				stop, err := discovery.Feed(t.Context(), store, "api/", pool, func(error) { fault.In("report") })
				require.NoError(t, err)
				defer stop()
				defer fault.Repair()
				put(t, store, "api/b", "invalid")
				put(t, store, "api/b", "invalid again")
				put(t, store, "api/b", `{"Address": "b:1"}`)
				time.Sleep(time.Second)
				require.Len(t, pool.Status(), test.backends)
				require.Len(t, log.Lines("report function of Feed panicked", "faulty.go"), test.stacks)
			})
		})
	}
}

func TestFollowReportsARetypedValueBeforeLeavingItOut(t *testing.T) {
	singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
		store := at(c.Leader())
		put(t, store, "api/a", `{"Port": "http"}`)
		next := pull(t, discovery.Follow[struct{ Port int }](within(t, time.Hour), store, "api/"))
		_, err := next()
		require.ErrorContains(t, err, `invalid value of "api/a"`)
		values, err := next()
		require.NoError(t, err)
		require.Empty(t, values)
	})
}
