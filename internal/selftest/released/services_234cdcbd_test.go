//go:build extended

package released

// This file and mappings_test.go also run at the releases since 234cdcbd. They
// must use only the API of that commit.

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

var fixturesSince234cdcbd = []fixture{
	{"regions", startRegions, replicated.Raft, true},
}

// startRegionalStores starts a store with one node in each of three regions, so
// that its eventual keys are spread over the regions instead of the zones.
func startRegionalStores(e *env) []*cluster.Store {
	return startFounders(e, func(id machine.NodeID) (*cluster.Store, error) {
		c := cluster.Config{Config: e.config(id), Splits: []string{"m"}, ReplicationFactor: 3, ShardBytes: -1}
		c.Eventual.Nodes = []ring.Node{{ID: 1, Zone: "a"}, {ID: 2, Zone: "a"}, {ID: 3, Zone: "b"}}
		c.Region = fmt.Sprint("region", id)
		return cluster.Start(e.ctx(), c)
	})
}

// startRegions prints the zones too, because the log has the regions in the field
// where earlier releases have the zones.
func startRegions(e *env) service {
	stores := startRegionalStores(e)
	s := storeService(e, stores)
	for _, store := range stores {
		s.nodes = append(s.nodes, store.Shards().Nodes()[0]) // has the map and the regions
	}
	s.pad = func() {
		for _, store := range stores {
			must(store.Shards().Nodes()[0].Do(e.ctx(), "padding"))
		}
	}
	writeKeys := s.write
	s.write = func(p phase) {
		writeKeys(p)
		s.pad() // the keys are in other logs, and this one needs a tail too
	}
	dumpKeys := s.dump
	s.dump = func() {
		dumpKeys()
		e.agree(func(i int) (text string) {
			for _, m := range must(stores[i].Members(e.ctx())) {
				text += fmt.Sprintf("member %d in zone %q\n", m.ID, m.Zone)
			}
			return text
		})
	}
	return s
}

// These values of env.snapshotBytes turn compactions of the log on and off.
const (
	snapshotOften = 1
	snapshotNever = 1 << 30
)

// A loneNode is a journal on a cluster of one node, so no peer can replace what
// it fails to read from its log.
type loneNode struct {
	*replicated.Node
	e   *env
	app *journal
}

// runLoneNode calls f while the node runs.
func (e *env) runLoneNode(f func(loneNode)) {
	lone := loneNode{e: e, app: &journal{}}
	e.start = func(e *env) service {
		c := e.config(1)
		c.Peers = replicated.Peers{1: peers[1]}
		lone.Node = must(replicated.Start(e.ctx(), lone.app, c))
		e.stops = append(e.stops, func() error { return lone.Close(e.ctx()) })
		return service{}
	}
	e.run(func(service) { f(lone) })
}

func (n loneNode) text() (text string) {
	require.NoError(n.e, n.Read(n.e.ctx(), func() { text = n.app.text }))
	return text
}

// grow appends the next number to the journal, and size bytes of padding to the
// log. The padding repeats a word, by which it can be found in the files.
func (n loneNode) grow(word string, size int) {
	next := strings.Count(n.text(), ";") + 1
	must(n.Do(n.e.ctx(), fmt.Sprint(next)))
	must(n.Do(n.e.ctx(), "padding"+strings.Repeat(word, size/len(word))))
}

// The words of the fixtures' padding, before and after their last compaction,
// and the command that was acknowledged last.
const (
	staleWord   = "<stale>"
	liveWord    = "<live>"
	lastCommand = "<last>"
)

// logFiles returns the contents of the matching files in the log of node 1, in
// the order of their names.
func (e *env) logFiles(pattern string) (contents []string) {
	for _, file := range must(filepath.Glob(filepath.Join(e.config(1).Dir, "log", pattern))) {
		contents = append(contents, string(must(os.ReadFile(file))))
	}
	return contents
}

// openHost opens a host without services, whose members may change.
func (e *env) openHost(id machine.NodeID, members replicated.Peers) (*host.Host, error) {
	c := e.config(id)
	return host.Open(host.Config{
		ID: id, Cluster: "released", Dir: c.Dir, Listen: peers[id], Peers: members, Dynamic: true,
		Network: c.Network, SegmentBytes: c.SegmentBytes,
	})
}

// startLoneFounder starts a node that is named "founder", and is the only founder.
func (e *env) startLoneFounder(slot machine.NodeID) (*replicated.Node, error) {
	c := e.namedConfig(slot)
	c.Naming.Name = "founder"
	c.Naming.Founders = []string{"founder"}
	return replicated.Start(e.ctx(), &journal{}, c)
}

// The transactions of coordinator-notes.zip, as in branch.Phase. The log has a
// note for each.
const (
	// These have no decision, and the first resource has forgotten their branch.
	firstUnchanged = "only the first branch has no changes"
	allUnchanged   = "no branch has changes"
	// This is committed.
	secondLost = "the second branch is lost"
)

// localCoordinatorConfig is that of a coordinator whose log is not replicated.
func (e *env) localCoordinatorConfig(first, second coordinator.Resource) coordinator.Config {
	return coordinator.Config{
		Dir:       e.config(1).Dir,
		Name:      "released",
		Resources: map[string]coordinator.Resource{firstResource: first, secondResource: second},
		Timeout:   time.Hour, // would abort the undecided transactions
		Logger:    slog.New(slog.DiscardHandler),
	}
}
