// Package datadir tells the host's files in a data directory from those of the
// application, and erases the former. It also opens a data directory for offline
// commands.
package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/machine"
)

// ErasedFile is an empty file that Erase leaves behind. It shows that the other
// files are the application's, and not those of a directory given by mistake.
const ErasedFile = "NODE-ERASED"

const (
	// RivalsFolder is a subdirectory, so that a data directory with nothing else
	// still counts as empty.
	RivalsFolder = "NODE-RIVALS"
	// RivalsFile is in RivalsFolder. It lists the nodes of another cluster that have
	// stopped this one.
	RivalsFile = "ADDRESSES"
)

// HistoryFile has the host's evidence of wrong data directories, as JSON.
const HistoryFile = "NODE-HISTORY"

// ResultsFile is in the directory of a group. It has the hashes of the results that the
// node has computed since its snapshot.
const ResultsFile = "RESULTS"

// AcceptedFile is beside ResultsFile if the next start may replay the log with other
// results. That start removes it.
const AcceptedFile = "ACCEPT-REPLAY"

// LossFile is at the top if the next start may drop the corrupt end of a single node's log.
// That start removes it.
const LossFile = "ACCEPT-LOSS"

// Verdict is the part of HistoryFile that a named node reads before its host opens.
type Verdict struct {
	// OutdatedBy is the peer that has shown the directory to be an old copy.
	OutdatedBy machine.NodeID `json:"outdated_by,omitempty"`
}

// HasRivals reports whether RivalsFolder has files.
func HasRivals(folder disk.Folder) (bool, error) {
	// Sub would create the directory, so look for it first.
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, RivalsFolder) {
		return false, err
	}
	sub, err := folder.Sub(RivalsFolder)
	if err != nil {
		return false, err
	}
	names, err := sub.Names()
	return len(names) > 0, err
}

// RecordRivals stores RivalsFile.
func RecordRivals(folder disk.Folder, addresses map[machine.NodeID]string) error {
	sub, err := folder.Sub(RivalsFolder)
	if err == nil {
		err = metafile.WriteJSON(sub, RivalsFile, addresses)
	}
	if err != nil {
		return fmt.Errorf("store the nodes of the other cluster: %w", err)
	}
	return nil
}

// ForgetRivals removes RivalsFolder, if it exists.
func ForgetRivals(folder disk.Folder) error {
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, RivalsFolder) {
		return err
	}
	sub, err := folder.Sub(RivalsFolder)
	if err != nil {
		return err
	}
	if err := dispose(sub, rivalsFile, disk.Folder.Remove); err != nil {
		return err
	}
	_ = folder.Remove(RivalsFolder) // an empty one has no effect
	return folder.Sync()
}

// The exact names that packages host, wal and blob create. INCOMPLETE-N is not
// listed: it describes the application's database, which outlives the node.
// Releases up to 7 may have left WIPED.
// LEGACY-CLUSTER-ID and FORCED-NEW-CLUSTER are kv/server's additions to the identity.
var (
	identityFile = regexp.MustCompile(`^IDENTITY(\.copy)?(\.new)?$`)
	topFile      = regexp.MustCompile(`^((IDENTITY|PEERS|ADDRESSES|NODE-(SETTINGS|GROUPS|HISTORY))(\.copy)?|LEGACY-CLUSTER-ID|FORCED-NEW-CLUSTER|ACCEPT-LOSS|(QUARANTINE|DISCARDED)-\d+)(\.new)?$`)
	rivalsFile   = regexp.MustCompile(`^(ADDRESSES|WIPED)(\.copy)?(\.new)?$`)
	logFile      = regexp.MustCompile(`^([0-9a-f]{8}\.(wal|spare)|new)$`)
	blobFile     = regexp.MustCompile(`^([0-9a-f]{16}-[0-9a-f]{16}-[0-9a-f]+\.(blob|part|note|note\.new)|\d+\.writing|RESULTS(\.new)?|JOINED(\.new)?|NOT-A-LOG)$`)
	blobFolder   = regexp.MustCompile(`^blobs-\d+$`)
)

// Files returns the paths of the host's files, relative to the data directory.
func Files(folder disk.Folder) ([]string, error) {
	paths, err := matching(folder, topFile)
	if err != nil {
		return nil, err
	}
	err = eachSub(folder, func(dir string, sub disk.Folder, own *regexp.Regexp) error {
		names, err := matching(sub, own)
		for _, name := range names {
			paths = append(paths, dir+"/"+name)
		}
		return err
	})
	return paths, err
}

// Erase removes the host's files. After an error or a crash, call it again.
func Erase(folder disk.Folder) error { return vacate(folder, disk.Folder.Remove) }

// SetAside is like Erase, but keeps the files, with a suffix added to their names.
func SetAside(folder disk.Folder, suffix string) error {
	return vacate(folder, func(parent disk.Folder, name string) error { return parent.Rename(name, name+suffix) })
}

// disposal removes or renames a file.
type disposal func(parent disk.Folder, name string) error

func vacate(folder disk.Folder, how disposal) error {
	// The identity is first, so that no node can start on the rest.
	for _, own := range []*regexp.Regexp{identityFile, topFile} {
		if err := dispose(folder, own, how); err != nil {
			return err
		}
	}
	if err := eachSub(folder, func(_ string, sub disk.Folder, own *regexp.Regexp) error { return dispose(sub, own, how) }); err != nil {
		return err
	}
	if err := ForgetRivals(folder); err != nil {
		return err
	}
	dirs, err := folder.Subs()
	if err != nil {
		return err
	}
	for _, dir := range dirs {
		if blobFolder.MatchString(dir) {
			_ = folder.Remove(dir) // it may have the application's files
		}
	}
	file, err := folder.Create(ErasedFile)
	if err == nil {
		err = file.Close()
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return folder.Sync()
}

// eachSub visits the host's subdirectories, with the pattern of its files there.
func eachSub(folder disk.Folder, visit func(dir string, sub disk.Folder, own *regexp.Regexp) error) error {
	dirs, err := folder.Subs()
	if err != nil {
		return err
	}
	links, err := folder.Names() // a symbolic link to a directory is listed as a file
	if err != nil {
		return err
	}
	for _, dir := range slices.Concat(dirs, links) {
		own := logFile
		if blobFolder.MatchString(dir) {
			own = blobFile
		} else if dir != "log" {
			continue
		}
		sub, err := folder.Sub(dir)
		if errors.Is(err, fs.ErrExist) { // a regular file
			continue
		} else if err != nil {
			return err
		}
		if err := visit(dir, sub, own); err != nil {
			return err
		}
	}
	return nil
}

func matching(folder disk.Folder, pattern *regexp.Regexp) ([]string, error) {
	names, err := folder.Names()
	return slices.DeleteFunc(names, func(name string) bool { return !pattern.MatchString(name) }), err
}

func dispose(folder disk.Folder, pattern *regexp.Regexp, how disposal) error {
	names, err := matching(folder, pattern)
	for _, name := range names {
		err = errors.Join(err, how(folder, name))
	}
	return errors.Join(err, folder.Sync())
}
