package released

// This file must use only the API that all releases since 234cdcbd have.

import (
	"context"
	"os"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

func writeSince234cdcbd(t *testing.T) {
	each(t, fixturesSince234cdcbd, func(e *env) {
		write(e, func(service) {})
		e.saveDirectories()
	})
	each(t, fixturesSince234cdcbd, (*env).saveTranscript)
	each(t, []fixture{{name: "regions", log: replicated.Raft}}, requirePlanByRegion)

	writeSegments(t)
	each(t, []fixture{{name: "rivals"}}, writeRivals)
	each(t, []fixture{{name: "named-waiting"}}, writeWaitingNode)
	each(t, []fixture{{name: "coordinator-notes"}}, writeNotes)
	each(t, []fixture{{name: "mappings"}}, func(e *env) { e.save("histories.txt", e.readMappings()) })
}

// requirePlanByRegion shows that the fixture has the form of the plan that it is for.
func requirePlanByRegion(e *env) {
	e.unpack(e.path("regions.zip"))
	e.start = func(e *env) service {
		plan := startRegionalStores(e)[0].Shards().Register(private.Key{}).Value()
		require.Contains(e, plan, `"ByRegion":true`)
		require.Contains(e, plan, `"Zones":`)
		return service{}
	}
	e.run(func(service) {})
}

// writeRivals lets nodes 2 and 3 found a cluster while the older one of node 1 is
// down. They give way when it returns.
func writeRivals(e *env) {
	older := must(e.openHost(1, replicated.Peers{1: peers[1]}))
	settle()
	require.NoError(e, older.Close())
	settle()

	younger := []*host.Host{must(e.openHost(2, peers)), must(e.openHost(3, peers))}
	settle()
	older = must(e.openHost(1, peers))
	settle()
	for _, h := range younger {
		require.ErrorIs(e, h.Err(), host.ErrTwoClusters)
		_ = h.Close() // reports that error
	}
	require.NoError(e, older.Close())
	e.saveDirectories()
}

// writeWaitingNode lets an empty node meet a cluster that it cannot join, because
// a member has its name.
func writeWaitingNode(e *env) {
	member := must(e.startLoneFounder(1))
	_, err := e.startLoneFounder(2)
	require.ErrorIs(e, err, context.DeadlineExceeded)
	require.NoError(e, member.Close(e.ctx()))
	require.NoError(e, os.RemoveAll(e.config(1).Dir))
	e.saveDirectories()
}

// A notedResource gives the coordinator the reasons for its notes.
type notedResource struct{ resource }

func (r notedResource) Unchanged(_ context.Context, id string) bool {
	name := r.get(id).Phase
	return name == allUnchanged || name == firstUnchanged && !r.second
}

func (r notedResource) Commit(ctx context.Context, id string) error {
	if b := r.get(id); b.Phase == secondLost && r.second {
		r.set(id, b, "lost")
		return coordinator.ErrBranchLost
	}
	return r.resource.Commit(ctx, id)
}

func writeNotes(e *env) {
	e.writing = inTail
	all := loadBranches(e)
	e.start = func(*env) service { return service{} }
	e.run(func(service) {
		config := e.localCoordinatorConfig(notedResource{resource{all, false}}, notedResource{resource{all, true}})
		c := must(coordinator.Open(e.ctx(), config))
		require.ErrorIs(e, all.run(e.ctx(), c, secondLost, finished), coordinator.ErrBranchLost)
		for _, name := range []string{firstUnchanged, allUnchanged} {
			go func() { _ = all.run(e.Context(), c, name, undecided) }() // fails at Close
			synctest.Wait()
		}
		require.NoError(e, c.Close())
		synctest.Wait()

		// A resource may forget a branch without changes when it restarts.
		for id, b := range all.byID {
			if b.Stage == undecided && !b.Second {
				all.set(id, b, "forgotten")
			}
		}
	})
	e.save(e.name+".txt", all.describe())
	e.saveDirectories()
}
