package unblock_test

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/unblock"
)

func confirmed(folder disk.Folder) unblock.Config {
	return unblock.Config{Folder: folder, Confirm: func(string) error { return nil }}
}

// withFiles returns a data directory with intact metadata files.
func withFiles(t *testing.T, names ...string) (*disktest.Disk, disk.Folder) {
	d := disktest.New(1)
	for _, name := range names {
		require.NoError(t, metafile.WriteJSON(d.Folder(), name, map[string]string{}))
	}
	return d, d.Folder()
}

func namesOf(t *testing.T, folder disk.Folder) []string {
	files, err := folder.Names()
	require.NoError(t, err)
	subs, err := folder.Subs()
	require.NoError(t, err)
	return append(files, subs...)
}

func TestNoReasonChangesADirectoryThatIsInAnotherState(t *testing.T) {
	for _, reason := range unblock.Reasons() {
		_, folder := withFiles(t, "IDENTITY", "PEERS")
		before := namesOf(t, folder)
		require.ErrorContains(t, unblock.Run(t.Context(), confirmed(folder), reason.Name), "nothing was done")
		require.Equal(t, before, namesOf(t, folder), reason.Name)
	}
}

func TestCorruptRemovesOnlyWhatIsLostAndCanBeLearned(t *testing.T) {
	d, folder := withFiles(t, "IDENTITY", "PEERS", "ADDRESSES")
	for _, name := range []string{"IDENTITY", "IDENTITY.copy", "PEERS", "PEERS.copy", "ADDRESSES"} {
		d.Damage(name, 0)
	}
	require.NoError(t, unblock.Run(t.Context(), confirmed(folder), "corrupt"))
	d.Crash()
	require.Equal(t, []string{"ADDRESSES", "ADDRESSES.copy", "IDENTITY", "IDENTITY.copy"}, namesOf(t, d.Folder()))
}

func TestTheOperatorSeesTheReasonOfAQuarantineAndCanDecline(t *testing.T) {
	_, folder := withFiles(t)
	require.NoError(t, metafile.WritePlain(folder, "QUARANTINE-7", []byte("it differs from nodes [1 3]")))
	declined := errors.New("declined")
	config := unblock.Config{Folder: folder, Confirm: func(description string) error {
		require.Contains(t, description, "QUARANTINE-7: it differs from nodes [1 3]")
		return declined
	}}
	require.ErrorIs(t, unblock.Run(t.Context(), config, "quarantine"), declined)
	require.Equal(t, []string{"QUARANTINE-7"}, namesOf(t, folder))
}

func TestAnIntactRecordOfAForcedClusterStays(t *testing.T) {
	_, folder := withFiles(t)
	require.NoError(t, metafile.WritePlain(folder, "FORCED-NEW-CLUSTER", []byte(`{"origin":"","done":true}`)))
	require.ErrorContains(t, unblock.Run(t.Context(), confirmed(folder), "corrupt"), "nothing was done")

	require.NoError(t, metafile.WritePlain(folder, "FORCED-NEW-CLUSTER", []byte(`{"origin":"","do`)))
	require.NoError(t, unblock.Run(t.Context(), confirmed(folder), "corrupt"))
	require.Empty(t, namesOf(t, folder))
}

// unreadable is a data directory in which the files of one subdirectory cannot be opened.
type unreadable struct {
	disk.Folder
	failing, name string
	cause         error
}

func (u unreadable) Sub(name string) (disk.Folder, error) {
	sub, err := u.Folder.Sub(name)
	return unreadable{sub, u.failing, name, u.cause}, err
}

func (u unreadable) Open(name string) (disk.File, error) {
	if u.name == u.failing {
		return nil, &fs.PathError{Op: "open", Path: name, Err: u.cause}
	}
	return u.Folder.Open(name)
}

func TestResultsRemovesOnlyTheRecordThatTheDiskCannotRead(t *testing.T) {
	d, folder := withFiles(t)
	group := func(name string) disk.Folder {
		sub, err := d.Folder().Sub(name)
		require.NoError(t, err)
		return sub
	}
	for _, name := range []string{"blobs-1", "blobs-2"} {
		require.NoError(t, metafile.WritePlain(group(name), "RESULTS", []byte("hashes")))
		require.NoError(t, group(name).Sync())
	}
	require.ErrorContains(t, unblock.Run(t.Context(), confirmed(folder), "results"), "can read all")
	denied := unreadable{Folder: folder, failing: "blobs-2", cause: fs.ErrPermission}
	require.ErrorIs(t, unblock.Run(t.Context(), confirmed(denied), "results"), fs.ErrPermission)

	broken := unreadable{Folder: folder, failing: "blobs-2", cause: syscall.EIO}
	require.NoError(t, unblock.Run(t.Context(), confirmed(broken), "results"))
	d.Crash()
	require.Equal(t, []string{"RESULTS"}, namesOf(t, group("blobs-1")))
	require.Empty(t, namesOf(t, group("blobs-2")))
}
