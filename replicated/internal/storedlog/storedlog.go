// Package storedlog reads the entries that a log has stored.
package storedlog

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Entries returns all entries, committed or not. It returns none for a log other
// than Raft and Multi-Paxos.
func Entries(storage machine.Durable) (all []replog.Committed) {
	switch s := storage.(type) {
	case *raft.Storage:
		base, _ := s.Base()
		all = append(all, raft.ApplyEntries{First: base + 1, Entries: s.Entries()})
	case *multipaxos.Storage:
		for _, votes := range s.Votes() {
			all = append(all, multipaxos.ApplyEntries{First: votes.First, Entries: votes.Entries})
		}
	}
	return all
}

// IsForeign reports whether a log has commands, and an application recognizes none.
func IsForeign(storage machine.Durable, recognizes func(command string) bool) bool {
	// A log with a snapshot is left to Restore, since it may have only a few commands.
	if keeper, ok := storage.(machine.BlobKeeper); ok && len(keeper.Blobs()) > 0 {
		return false
	}
	hasCommands := false
	for _, entries := range Entries(storage) {
		for e := range entries.Committed() {
			for _, command := range commandsOf(e.Data) {
				if command == "" {
					continue
				}
				if recognizes(command) {
					return false
				}
				hasCommands = true
			}
		}
	}
	return hasCommands
}

// commandsOf returns the application's commands in an entry.
func commandsOf(data string) []string {
	if _, commands, ok := commandsOfRun(data); ok {
		return commands
	}
	entry, _ := rsm.DecodeEntry(data) // those of the log itself are no commands
	if command, ok := entry.(rsm.Command); ok {
		return []string{command.Data}
	}
	return nil
}
