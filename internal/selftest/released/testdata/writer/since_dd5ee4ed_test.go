package released

// This file must use only the API that all releases since dd5ee4ed have.

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

func writeSinceDd5ee4ed(t *testing.T) {
	each(t, []fixture{replacedStore}, writeReplacedStore)
	each(t, []fixture{replacedStore}, func(e *env) { e.save(e.name+".txt", e.openReplacedStore()) })
	each(t, []fixture{{name: "results"}}, writeResults)
	each(t, []fixture{{name: "detached"}}, writeDetached)
	each(t, []fixture{{name: "clone"}}, writeClone)
	each(t, []fixture{{name: "coordinator-receipts"}}, writeReceipts)
}

// writeReplacedStore lets the node of slot 2 write, and then empties its disk.
func writeReplacedStore(e *env) {
	e.run(func(s service) {
		s.write(inSnapshot)
		s.write(inTail) // at slot 2
		settle()
	})
	require.NoError(e, os.RemoveAll(e.config(2).Dir))
	e.run(func(service) { time.Sleep(2 * time.Minute) }) // virtual
	e.saveDirectories()
}

func writeResults(e *env) {
	text, err := runAccount(e, describeDeposit, deposits...)
	require.NoError(e, err)
	require.Equal(e, "1;3;", text)
	e.saveDirectories()
}

// writeDetached detaches node 1 of three. The copy has never run.
func writeDetached(e *env) {
	var nodes []*replicated.Node
	for _, id := range peers.IDs() {
		c := e.config(id)
		c.Cluster = originalCluster
		nodes = append(nodes, must(replicated.Start(e.ctx(), &journal{}, c)))
	}
	must(nodes[0].Do(e.ctx(), "original"))
	settle()
	for _, n := range nodes {
		require.NoError(e, n.Close(e.ctx()))
	}
	require.NoError(e, os.RemoveAll(e.config(2).Dir))
	require.NoError(e, os.RemoveAll(e.config(3).Dir))
	require.NoError(e, replicated.Detach(e.stagingConfig(), originalCluster))
	e.saveDirectories()
}

// writeClone starts a copy of a data directory while the original runs.
func writeClone(e *env) {
	first, third := must(e.openHost(1, peers)), must(e.openHost(3, peers))
	settle()
	require.NoError(e, os.CopyFS(e.config(2).Dir, os.DirFS(e.config(1).Dir)))
	_, err := e.openClone()
	require.ErrorContains(e, err, "is a clone")
	require.NoError(e, first.Close())
	require.NoError(e, third.Close())
	e.saveDirectories()
}

// writeReceipts leaves a transaction with a commit record and two prepared branches.
func writeReceipts(e *env) {
	e.writing = inTail
	all := loadBranches(e)
	e.start = func(*env) service { return service{} }
	e.run(func(service) {
		c := must(coordinator.Open(e.ctx(), e.receiptsConfig(all)))
		require.ErrorIs(e, all.run(e.ctx(), c, "receipts", decided), coordinator.ErrUnknown)
		require.NoError(e, c.Close())
	})
	e.save(e.name+".txt", all.describe())
	e.saveDirectories()
}

// deposits is the log of results.zip. That build has skipped the second command,
// because of its unknown field.
var deposits = []string{`{"Amount":1}`, `{"Amount":2,"Currency":"EUR"}`, `{"Amount":3}`}
