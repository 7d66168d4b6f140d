//go:build extended

package roster_test

import (
	"bytes"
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
