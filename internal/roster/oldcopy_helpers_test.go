//go:build extended

package roster_test

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

// rollBackLoneFounder returns the only founder to a copy of its disk from when it was
// the only voter, after its cluster has grown. It leaves that node stopped. If shrunk,
// the cluster has been larger before the copy too.
func (f *fleet) rollBackLoneFounder(others string, shrunk bool) {
	f.template.Naming.Founders = []string{"a"}
	f.start("a")
	if shrunk {
		f.start(others)
		f.settle()
		for _, name := range others {
			f.stop(string(name))
		}
		require.Len(f.t, f.voters('a'), 1)
	} else {
		f.settle()
	}
	f.stop("a")
	image, err := corrupt.Read(f.disks['a'].Folder())
	require.NoError(f.t, err)

	f.start("a" + others)
	f.settle()
	time.Sleep(10 * time.Second) // virtual, until all have stored the membership
	f.crash("a")
	f.disks['a'] = disktest.New(1)
	require.NoError(f.t, image.Write(f.disks['a'].Folder()))
}

// add applies some commands at a node.
func (f *fleet) add(name rune, commands int) {
	for range commands {
		_, err := f.nodes[name].Do(f.t.Context(), "add")
		require.NoError(f.t, err)
	}
}
