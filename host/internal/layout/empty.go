package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
)

// CheckEmpty fails if a directory without an identity has files, or the data of a node
// that has lost its identity, or that of etcd. Other subdirectories may be the
// application's own, or the file system's. CheckEmpty changes nothing.
func CheckEmpty(dir disk.Folder, joins bool) error {
	names, err := dir.Names()
	erased := slices.Contains(names, datadir.ErasedFile)
	if erased {
		// The application's files have outlived a removed node. Only the host's count.
		names, err = datadir.Files(dir)
	}
	if err != nil {
		return fmt.Errorf("host: read the data directory: %w", err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return precedesIdentity(name, joins) })

	subs, err := dir.Subs()
	if err != nil {
		return fmt.Errorf("host: read the data directory: %w", err)
	}
	if erased {
		subs = nil // Files has listed the host's files in them
	}
	for _, name := range subs {
		found, err := hasData(dir, name)
		if err != nil {
			return fmt.Errorf("host: read the data directory: %w", err)
		}
		if found {
			names = append(names, name+"/")
		}
	}
	if len(names) > 0 {
		return fmt.Errorf("host: the data directory has %s but no file %s, "+
			"expected an empty directory or a node's data", names[0], IdentityFile)
	}
	return nil
}

// precedesIdentity reports whether a file may exist before a first start has stored
// the identity.
func precedesIdentity(name string, joins bool) bool {
	file := metafile.Name(name)
	switch {
	case file == IdentityFile:
		// A first start may have been interrupted.
		return strings.HasSuffix(name, metafile.NewSuffix)
	case file == PeersFile, file == AddressesFile:
		// A node that joins stores its peers before its identity.
		return joins
	case strings.HasPrefix(file, incompletePrefix):
		// The file is about the database of the node's predecessor.
		return joins
	}
	return false
}

// hasData reports whether a subdirectory has the data of a node or of etcd.
func hasData(parent disk.Folder, name string) (bool, error) {
	const etcdDir = "member"
	if name != LogDir && name != etcdDir {
		return strings.HasPrefix(name, blobsPrefix), nil
	}
	dir, err := parent.Sub(name)
	if err != nil {
		return false, err
	}
	if name == etcdDir {
		subs, err := dir.Subs()
		return slices.Contains(subs, "wal") || slices.Contains(subs, "snap"), err
	}
	segments, err := dir.Names()
	return len(segments) > 0, err
}
