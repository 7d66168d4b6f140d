package layout

import (
	"io/fs"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
)

// refusing is a directory in which some files cannot be opened, and whose
// subdirectories cannot be listed.
type refusing struct {
	disk.Folder
	cause error
	names []string
}

func (f refusing) Open(name string) (disk.File, error) {
	if slices.Contains(f.names, name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: f.cause}
	}
	return f.Folder.Open(name)
}

func (f refusing) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return unlisted{sub, f.cause}, err
}

type unlisted struct {
	disk.Folder
	cause error
}

func (f unlisted) Subs() ([]string, error) { return nil, f.cause }

func TestAFileThatWasNotReadIsNotCorrupt(t *testing.T) {
	const spare = IdentityFile + metafile.CopySuffix
	for cause, remedy := range map[error]string{
		syscall.EACCES: "chown -R",
		syscall.EROFS:  "mount the file system for writing",
		syscall.EIO:    "check the kernel log and the disk",
		syscall.EMFILE: "raise its limits",
		syscall.ENOMEM: "raise its limits",
		syscall.ELOOP:  "cannot be read",
	} {
		for _, pair := range [][2]string{{IdentityFile, spare}, {spare, IdentityFile}} {
			refused, other := pair[0], pair[1]
			folder := refusing{disktest.New(1).Folder(), cause, []string{refused}}
			requireUnreadable := func() {
				t.Helper()
				_, err := Read(folder, IdentityFile)
				require.ErrorIs(t, err, cause)
				require.ErrorContains(t, err, remedy)
				require.NotErrorIs(t, err, metafile.ErrCorrupt)
				require.NotErrorIs(t, err, fs.ErrNotExist)
				require.Equal(t, err, fileerr.Explain(err), "the remedy is added once")
			}
			require.NoError(t, metafile.WriteJSON(folder, IdentityFile, 1))
			_, err := Read(folder, IdentityFile)
			require.NoError(t, err, "the other file is intact")

			overwrite(t, folder, other, []byte("garbage"))
			requireUnreadable()
			require.NoError(t, folder.Remove(other))
			requireUnreadable()
		}
	}
}

func TestADirectoryThatWasNotListedIsNotEmpty(t *testing.T) {
	folder := disktest.New(1).Folder()
	_, err := folder.Sub("member") // it may have the data of etcd
	require.NoError(t, err)
	require.NoError(t, CheckEmpty(folder, false))
	require.ErrorIs(t, CheckEmpty(refusing{Folder: folder, cause: syscall.EACCES}, false), fs.ErrPermission)
}

func TestAPrivilegedPortGetsNoRemedyForFiles(t *testing.T) {
	var err error = &net.OpError{Op: "listen", Net: "tcp", Err: os.NewSyscallError("bind", syscall.EACCES)}
	require.Equal(t, err, fileerr.Explain(err))
}
