package storedlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/replicated/internal/offline"
)

// lockFile is the file that package disk locks.
const lockFile = "LOCK"

// Read returns the log of a group in the data directory of a stopped node, and the
// name of its protocol. It changes nothing in the directory.
func Read(c offline.Config, group uint64) (_ Log, protocol string, err error) {
	base, unlock, err := lockDirectory(c)
	if err != nil {
		return Log{}, "", err
	}
	defer func() { err = errors.Join(err, unlock()) }()

	overlay, err := NewOverlay(base)
	if err != nil {
		return Log{}, "", err
	}
	defer overlay.Close()
	if _, err := host.ReadIdentity(overlay); errors.Is(err, fs.ErrNotExist) {
		return Log{}, "", fmt.Errorf("it is not the data directory of a node: %w", err)
	}

	h, err := host.Open(host.Config{Folder: overlay, Logger: c.Logger, Offline: true})
	if err != nil {
		return Log{}, "", err
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	return readGroup(h, group, c.Logs)
}

// lockDirectory keeps a node from starting until unlock is called.
func lockDirectory(c offline.Config) (folder disk.Folder, unlock func() error, err error) {
	folder = c.Folder
	if folder == nil {
		if _, err := os.Stat(c.Dir); err != nil { // disk.OS would create it
			return nil, nil, fmt.Errorf("it is not the data directory of a node: %w", err)
		}
		folder, err = disk.OS(c.Dir)
		if err != nil {
			return nil, nil, err
		}
		// Lock would create the file. A directory in which a node runs has it.
		if _, err := os.Stat(filepath.Join(c.Dir, lockFile)); errors.Is(err, fs.ErrNotExist) {
			return folder, func() error { return nil }, nil
		}
	}
	unlock, err = folder.Lock()
	if errors.Is(err, disk.ErrLocked) {
		return nil, nil, fmt.Errorf("%w: stop the node first", disk.ErrLocked)
	}
	return folder, unlock, err
}

// readGroup tries each protocol. It reads no other group, because those may belong to
// other kinds of services.
func readGroup(h *host.Host, group uint64, logs []offline.Log) (_ Log, protocol string, _ error) {
	if recorded := h.Recorded(); !slices.Contains(recorded, group) {
		return Log{}, "", fmt.Errorf("it has no log of group %d; its groups are %v", group, recorded)
	}
	identity, _ := h.GroupIdentity(group)
	failures := []error{fmt.Errorf("group %d cannot be read as a log of Raft or Multi-Paxos: "+
		"it belongs to another service or a recovery strategy, or is corrupt", group)}
	for _, candidate := range logs {
		p, err := candidate.New(identity)
		if err != nil {
			return Log{}, "", err
		}
		g, err := h.Recover(host.GroupConfig{ID: group, Protocol: p, Codec: p.Codec()})
		if err == nil {
			log, err := Of(g.Storage())
			return log, candidate.Name, err
		}
		if candidate.Name != "" {
			err = fmt.Errorf("as %s: %w", candidate.Name, err)
		}
		failures = append(failures, err)
	}
	return Log{}, "", errors.Join(failures...)
}
