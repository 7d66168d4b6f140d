// Package layout names the files of a data directory, and has the operations on them
// that several parts of a host need.
//
// The metadata files are JSON, followed by a line with a checksum. Each has a copy,
// which replaces it if it is corrupt or missing. Release 2 wrote neither
// checksum nor copy: its files get both at the next start.
//
// Package datadir must know the name of every file of the host.
package layout

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// The metadata files.
const (
	// IdentityFile identifies the node and its cluster.
	IdentityFile = "IDENTITY"
	// PeersFile has the directory ID of each peer.
	PeersFile = datadir.PeersFile
	// AddressesFile has the addresses that nodes have advertised.
	AddressesFile = "ADDRESSES"
	// SettingsFile has a name that no application has given to a file of its own.
	SettingsFile = "NODE-SETTINGS"
	// CatalogFile lists the created and the destroyed groups. A data directory that
	// never had such a group has no such file.
	CatalogFile = "NODE-GROUPS"
	// HistoryFile has the evidence of wrong data directories. Releases up to 3
	// ignore it.
	HistoryFile = datadir.HistoryFile
)

// LogDir is the subdirectory of the write-ahead log.
const LogDir = "log"

// The name of a group's file or directory is one of these, followed by the group ID.
const (
	blobsPrefix      = "blobs-"
	incompletePrefix = "INCOMPLETE-"
	quarantinePrefix = "QUARANTINE-"
	discardedPrefix  = "DISCARDED-"
)

// MetadataFiles returns the names of the metadata files.
func MetadataFiles() []string {
	return []string{IdentityFile, PeersFile, AddressesFile, SettingsFile, CatalogFile, HistoryFile}
}

// BlobsDir names a group's directory, which is durable before any of its records.
func BlobsDir(group uint64) string { return fmt.Sprint(blobsPrefix, group) }

// IncompleteFile exists while a group's data outside the data directory is replaced.
func IncompleteFile(group uint64) string { return fmt.Sprint(incompletePrefix, group) }

// QuarantineFile has the reason why a group's data must not be used.
func QuarantineFile(group uint64) string { return fmt.Sprint(quarantinePrefix, group) }

// DiscardedFile has the reason of a group's last quarantine that a repair has ended.
func DiscardedFile(group uint64) string { return fmt.Sprint(discardedPrefix, group) }

// Read is metafile.Read, with a remedy in its error.
func Read(dir disk.Folder, name string) ([]byte, error) {
	text, err := metafile.Read(dir, name)
	return text, withRemedy(name, err)
}

// ReadJSON is metafile.ReadJSON, with a remedy in its error.
func ReadJSON(dir disk.Folder, name string, v any) error {
	return withRemedy(name, metafile.ReadJSON(dir, name, v))
}

// ReadTable reads a file that has a text for each node. If the file is missing, the
// table is empty, but not nil.
func ReadTable(dir disk.Folder, name string) (map[machine.NodeID]string, error) {
	var table map[machine.NodeID]string
	if err := ReadJSON(dir, name, &table); err != nil {
		return nil, err
	}
	if table == nil {
		table = map[machine.NodeID]string{}
	}
	return table, nil
}

func withRemedy(name string, err error) error {
	if !errors.Is(err, metafile.ErrCorrupt) {
		return err
	}
	remedy := `run "tenet node unblock --dir DIR corrupt", and the node will learn its content again`
	if name == IdentityFile || name == CatalogFile {
		remedy = "replace the node by one with a new node ID, " +
			`or, if the members are fixed, see "Other services" in docs/operate/failures.md`
	}
	return fmt.Errorf("host: %w: %s", err, remedy)
}

// Groups returns the groups that have a directory.
func Groups(dir disk.Folder) ([]uint64, error) {
	subs, err := dir.Subs()
	if err != nil {
		return nil, fmt.Errorf("host: read the data directory: %w", err)
	}
	var groups []uint64
	for _, name := range subs {
		var group uint64
		_, err := fmt.Sscanf(name, blobsPrefix+"%d", &group)
		if err == nil {
			groups = append(groups, group)
		}
	}
	return groups, nil
}
