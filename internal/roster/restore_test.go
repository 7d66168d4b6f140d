//go:build extended

package roster_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// A restore stores neither names nor addresses, and node 1 never tells its own.
func TestARestoredVoterThatNeverStartsIsReplaced(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		backup := f.backUpAndWipe()
		for i, name := range "abc" {
			c := f.config(name)
			c.Naming = replicated.Naming{}
			c.ID = machine.NodeID(i + 1)
			c.Peers = replicated.Peers{1: "a:1", 2: "b:1", 3: "c:1"}
			c.Listen = c.Peers[c.ID]
			require.NoError(t, replicated.Restore(c, bytes.NewReader(backup)))
		}
		delete(f.disks, 'a')

		f.start("bc")
		f.start("a")
		f.settle()
		f.await("node 1 is removed", 6*time.Minute, func() bool { return len(f.nodes['b'].Members()) == 3 })
	})
}

// tryApart starts the nodes in order, at intervals that are out of step with their timers.
// It returns the result of each start.
func (f *fleet) tryApart(names string) []error {
	results := make([]error, len(names))
	f.each(names, func(name rune) {
		i := strings.IndexRune(names, name)
		time.Sleep(time.Duration(i) * 1130 * time.Millisecond) // virtual
		results[i] = f.try(name, f.config(name))
	})
	return results
}

// Each row is a procedure of the manual. The nodes that start first wait for the others,
// and must keep responding meanwhile: a restored node needs all founders in one survey.
func TestAProcedureEndsInAnyOrderOfStarts(t *testing.T) {
	for procedure, prepare := range map[string]func(*fleet){
		"restore on one node":  func(f *fleet) { f.restoreOn("a") },
		"restore on two nodes": func(f *fleet) { f.restoreOn("ab") },
		"recover": func(f *fleet) {
			f.start("abc")
			f.settle()
			f.supervise("a") // so that it has all commands
			f.wipe("bc")
			f.stop("a")
			require.NoError(f.t, replicated.Recover(replicated.Config{Folder: f.disks['a'].Folder()}))
		},
		"replace a disk": func(f *fleet) {
			f.start("abc")
			f.settle()
			f.wipe("a")
			f.stop("bc")
		},
	} {
		for _, order := range []string{"abc", "bac", "bca"} {
			t.Run(procedure+"/"+order, func(t *testing.T) {
				withFleet(t, func(t *testing.T, f *fleet) {
					prepare(f)
					require.NoError(t, errors.Join(f.tryApart(order)...))
					f.settle()
				})
			})
		}
	}
}

// The founder c is missing, so both nodes wait. Each must name the right cause.
func TestAnEmptyNodeWaitsForARestoredOneToStart(t *testing.T) {
	withFleet(t, func(t *testing.T, f *fleet) {
		f.restoreOn("a")
		// The node that starts first gives up while the other still runs.
		require.ErrorContains(t, f.tryApart("ab")[0], `the founder "c" may have other data, but does not respond`)
		require.ErrorContains(t, f.tryApart("ba")[0], `the node "a" has data, but has not started`)
		require.NoError(t, errors.Join(f.tryApart("abc")...))
		f.settle()
	})
}
