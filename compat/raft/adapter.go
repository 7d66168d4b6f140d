package raft

import (
	"errors"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/compat/raft/internal/adapter"
	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
	"github.com/tenet-go/tenet/replicated"
)

// AdapterServer is a stopped server of the module replicated/hashicorp, which releases 3 to 7 had.
type AdapterServer struct {
	// Node is its Config.Node. It needs only Dir, and Log, Limits, Shared and Application if it had those.
	Node replicated.Config
	// Snapshots is its Config.Snapshots if it had UseSnapshotStore, and else nil.
	Snapshots SnapshotStore
}

// ExportAdapter fills empty stores with the data of a cluster of replicated/hashicorp, and returns
// its members. from must have a majority of the voters, and is not changed. servers is the
// cluster's Config.Servers, if it had that: it overrides the stored addresses.
//
// The commands keep their indexes, which all rise by one if the snapshot precedes the first
// command. No acknowledged one is lost, and one that was in flight may take effect. So export
// once, and give every voter a copy of the result. After an error, empty the stores.
func ExportAdapter(from []AdapterServer, servers []Server, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport) (Configuration, error) {
	if logs == nil || stable == nil || snaps == nil || trans == nil {
		return Configuration{}, errNilStore
	}
	sources := make([]adapter.Server, len(from))
	for i, server := range from {
		sources[i] = adapter.Server(server)
	}
	members, err := adapter.Export(sources, servers, storage.Stores{Logs: logs, Stable: stable, Snapshots: snaps, Transport: trans})
	if err != nil {
		return Configuration{}, fmt.Errorf("export the data of replicated/hashicorp: %w", err)
	}
	return members, nil
}

// ExportAdapterBackup is [ExportAdapter] for a backup of replicated/hashicorp, which has no members.
// Each voter may call it, with the same backup and configuration.
func ExportAdapterBackup(backup io.Reader, members Configuration, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport) error {
	if logs == nil || stable == nil || snaps == nil || trans == nil {
		return errNilStore
	}
	if _, err := entry.Members(members); err != nil {
		return err
	}
	if err := adapter.ExportBackup(backup, members, storage.Stores{Logs: logs, Stable: stable, Snapshots: snaps, Transport: trans}); err != nil {
		return fmt.Errorf("export a backup of replicated/hashicorp: %w", err)
	}
	return nil
}

var errNilStore = errors.New("an argument is nil, expected three stores and a transport")
