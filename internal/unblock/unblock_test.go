package unblock_test

import (
	"errors"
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
