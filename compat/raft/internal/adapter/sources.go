package adapter

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Server is raft.AdapterServer.
type Server struct {
	Node      replicated.Config
	Snapshots raft.SnapshotStore
}

// source is a server whose data directory was read.
type source struct {
	Server
	left replicated.Left
	log  replicated.GroupLeft
	// addresses has those that it has stored outside the log.
	addresses map[machine.NodeID]string
}

// inspect returns the sources, the one with the most recent log first.
func inspect(servers []Server) ([]source, error) {
	var sources []source
	for i, server := range servers {
		s, err := inspectOne(server)
		if err != nil {
			return nil, fmt.Errorf("the data directory %s: %w", cmp.Or(server.Node.Dir, fmt.Sprint("at position ", i)), err)
		}
		sources = append(sources, s)
	}
	if len(sources) == 0 {
		return nil, errors.New("there is no data directory, expected those of a majority of the voters")
	}
	slices.SortStableFunc(sources, func(a, b source) int {
		return cmp.Or(cmp.Compare(b.log.LastTerm, a.log.LastTerm), cmp.Compare(b.log.Last, a.log.Last))
	})
	return sources, checkMajority(sources)
}

func inspectOne(server Server) (_ source, err error) {
	left, err := replicated.Inspect(server.Node)
	if err != nil {
		return source{}, err
	}
	if len(left.Groups) != 1 || left.Groups[0].Last == 0 {
		return source{}, errors.New("it has no log of replicated/hashicorp: check the path, or omit this server")
	}
	s := source{Server: server, left: left, log: left.Groups[0], addresses: map[machine.NodeID]string{}}

	view, err := datadir.Look(server.Node.Dir, server.Node.Folder)
	if err != nil {
		return source{}, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	h, err := host.Open(host.Config{Folder: view, Offline: true})
	if err != nil {
		return source{}, err
	}
	for _, m := range s.log.Members {
		s.addresses[m.ID] = h.AddressOf(m.ID)
	}
	if err := h.Close(); err != nil {
		return source{}, err
	}
	if left.Repaired {
		// This fails if the repair is unfinished. The node must then not count toward the majority.
		err = replicated.Recover(replicated.Config{Folder: view, Log: server.Node.Log})
	}
	return s, err
}

// checkMajority makes sure that the sources have every acknowledged command.
func checkMajority(sources []source) error {
	voters := 0
	given := 0
	for _, m := range sources[0].log.Members {
		if m.Kind == "learner" {
			continue
		}
		voters++
		if slices.ContainsFunc(sources, func(s source) bool { return s.left.Node == m.ID }) {
			given++
		}
	}
	if 2*given <= voters {
		return fmt.Errorf("the data directories are those of %d of the %d voters, expected a majority; "+
			"if that is lost, first call replicated.Recover on a copy of one survivor", given, voters)
	}
	return nil
}

// ownSnapshot returns the newest snapshot in the application's store, or nil.
func (s source) ownSnapshot() (*raft.SnapshotMeta, error) {
	if s.Snapshots == nil {
		return nil, nil
	}
	all, err := s.Snapshots.List()
	if err != nil || len(all) == 0 {
		return nil, err
	}
	// The adapter has stored a hash of the data directory's ID in the lower half of this field.
	if all[0].ConfigurationIndex&math.MaxUint32 != uint64(crc32.ChecksumIEEE(s.left.Folder[:])) {
		return nil, fmt.Errorf("the snapshot %s was not written beside the data directory of node %d: check the paths, "+
			"or omit the store, which only adds data that was loaded outside the log", all[0].ID, s.left.Node)
	}
	return all[0], nil
}

// configuration returns the members of the first source. state has their names, and hints
// override the addresses.
func configuration(sources []source, state header, hints []raft.Server) (c raft.Configuration, _ error) {
	for _, m := range sources[0].log.Members {
		server := raft.Server{ID: serverID(state.Names[m.ID]), Address: raft.ServerAddress(m.Address)}
		for _, s := range sources {
			server.Address = cmp.Or(server.Address, raft.ServerAddress(s.addresses[m.ID]))
		}
		for _, hint := range hints {
			if hint.ID == server.ID || nodeID(hint.ID) == m.ID {
				server.ID = hint.ID
				server.Address = cmp.Or(hint.Address, server.Address)
			}
		}
		switch {
		case server.ID == "" || server.Address == "":
			return c, fmt.Errorf("the ID or the address of node %d (%q) is not stored: list that server in Servers", m.ID, server.ID)
		case m.Kind == "voter":
			server.Suffrage = raft.Voter
		case state.Staged[m.ID]:
			server.Suffrage = raft.Staging
		default:
			server.Suffrage = raft.Nonvoter
		}
		c.Servers = append(c.Servers, server)
	}
	// A server that was returning has two nodes. The one with the vote comes first, and stays.
	slices.SortFunc(c.Servers, func(a, b raft.Server) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Suffrage, b.Suffrage))
	})
	c.Servers = slices.CompactFunc(c.Servers, func(a, b raft.Server) bool { return a.ID == b.ID })
	return c, nil
}
