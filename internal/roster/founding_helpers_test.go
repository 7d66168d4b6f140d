//go:build extended

package roster_test

import (
	"bytes"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/replicated"
)

var (
	errServerFailure = &net.DNSError{Err: "server misbehaving", IsTemporary: true}
	errNoSuchName    = &net.DNSError{Err: "no such host", IsNotFound: true}
)

// restartStopped waits until nodes stop with an error, and restarts them.
func (f *fleet) restartStopped(names string, want error) {
	f.t.Helper()
	for _, name := range names {
		f.await(fmt.Sprintf("%c stops", name), time.Minute, func() bool { return f.nodes[name].Err() != nil })
		require.ErrorIs(f.t, f.nodes[name].Err(), want)
		f.stop(string(name))
		f.start(string(name))
	}
}

// hasSetAside reports whether a node has kept the log of an earlier one.
func (f *fleet) hasSetAside(name rune) bool {
	log, err := f.disks[name].Folder().Sub("log")
	require.NoError(f.t, err)
	files, err := log.Names()
	require.NoError(f.t, err)
	return slices.ContainsFunc(files, func(file string) bool { return strings.HasSuffix(file, ".aside") })
}

// loseLoneFounder leaves b and c running, in a cluster that a has founded.
func (f *fleet) loseLoneFounder() {
	f.template.Naming.Founders = []string{"a"}
	f.start("abc")
	f.settle()
	f.wipe("a")
}

// backUpAndWipe runs a cluster, and returns a backup. It leaves only empty disks.
func (f *fleet) backUpAndWipe() []byte {
	f.start("abc")
	f.settle()
	var backup bytes.Buffer
	require.NoError(f.t, f.nodes['a'].Backup(f.t.Context(), &backup))
	f.wipe("abc")
	return backup.Bytes()
}

// restore makes a node a cluster of its own, as a restore without peers does.
func (f *fleet) restore(name rune, backup []byte) {
	c := f.config(name)
	c.Naming, c.ID, c.Peers = replicated.Naming{}, 1, replicated.Peers{1: c.Listen}
	require.NoError(f.t, replicated.Restore(c, bytes.NewReader(backup)))
}

func (f *fleet) restoreOn(names string) {
	backup := f.backUpAndWipe()
	for _, name := range names {
		f.restore(name, backup)
	}
}

func (f *fleet) recover(name rune) {
	f.stop(string(name))
	require.NoError(f.t, replicated.Recover(replicated.Config{Folder: f.disks[name].Folder(), Log: f.template.Log}))
	f.start(string(name))
}

// rollBack leaves a follower down, with a copy of its disk that lacks acknowledged entries.
func (f *fleet) rollBack() rune {
	f.start("abc")
	f.settle()
	name := 'a'
	for f.status(name).Role == "leader" {
		name++
	}
	f.stop(string(name))
	image, err := corrupt.Read(f.disks[name].Folder())
	require.NoError(f.t, err)
	f.start(string(name))
	f.settle()
	f.supervise(string(name))
	f.crash(string(name))
	f.disks[name] = disktest.New(1)
	require.NoError(f.t, image.Write(f.disks[name].Folder()))
	return name
}
