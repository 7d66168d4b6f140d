//go:build extended

package cluster

import (
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/machine"
)

// rollBack starts a node on a copy of its disk that lacks the second fill, and
// checks that it stops. It returns the node's ID.
func (f *fleet) rollBack(node machine.NodeID) machine.NodeID {
	id := f.at(node).id
	f.kill(node)
	image, err := corrupt.Read(f.disks[node].Folder())
	require.NoError(f.t, err)
	f.launch(node)
	f.converge()
	f.fill(node, 2)
	time.Sleep(15 * time.Second) // virtual, until the peers have stored its progress
	f.kill(node)

	f.disks[node] = disktest.New(1)
	require.NoError(f.t, image.Write(f.disks[node].Folder()))
	_, err = Start(within(f.t, time.Minute), f.namedConfig(node))
	require.ErrorIs(f.t, err, host.ErrRejected)
	return id
}

// hasSetAside reports whether a node has kept the log of an earlier one.
func (f *fleet) hasSetAside(node machine.NodeID) bool {
	log, err := f.disks[node].Folder().Sub("log")
	require.NoError(f.t, err)
	files, err := log.Names()
	require.NoError(f.t, err)
	return slices.ContainsFunc(files, func(file string) bool { return strings.HasSuffix(file, ".aside") })
}
