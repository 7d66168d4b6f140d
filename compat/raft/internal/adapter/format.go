// Package adapter reads what the module replicated/hashicorp of releases 3 to 7 has stored, and
// writes it to the stores of hashicorp/raft. It needs no FSM: snapshots and commands are copied.
package adapter

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/machine"
)

// application is the name under which the adapter has run on package replicated.
const application = "hashicorp"

// header is the line of JSON with which a snapshot begins. The FSM's bytes follow.
type header struct {
	Format int `json:"hashicorp"`
	// Index and Term are those of the last command. Indexes count only commands.
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// BaseTerm is added to the term of each command.
	BaseTerm uint64                           `json:"base_term"`
	Names    map[machine.NodeID]raft.ServerID `json:"names"`
	// Staged has the learners that were to be promoted.
	Staged map[machine.NodeID]bool `json:"staged"`
	// Ahead, unless it is 0, is the last command in the FSM's bytes. Term is then its term.
	Ahead uint64 `json:"ahead"`
}

func readHeader(in *bufio.Reader) (header, error) {
	line, err := in.ReadBytes('\n')
	if err != nil {
		return header{}, fmt.Errorf("read the snapshot's header: %w", err)
	}
	var h header
	if json.Unmarshal(line, &h) != nil || h.Format != 1 && h.Format != 2 || h.Names == nil {
		return header{}, fmt.Errorf("the snapshot begins with %.40q, expected the header of replicated/hashicorp", line)
	}
	return h, nil
}

// An entry is one command of package replicated. It begins with a format byte, a proposal's ID,
// the term and the leader's time. Items follow, each with a kind and two byte strings.
const (
	entryFormat = 0xc1
	termOffset  = 1 + 8
	timeOffset  = termOffset + 8
	entryBytes  = timeOffset + 8
	itemBytes   = 1 + 2*4

	commandItem = 1 // data and extensions
	nameItem    = 2 // a server's name, and nothing, "staged" or "unstaged"
)

type item struct {
	kind          byte
	first, second string
}

type entry struct {
	term       uint64
	appendedAt time.Time
	items      []item
}

// decodeEntry reports false for a command that the adapter has ignored as well.
func decodeEntry(s string) (entry, bool) {
	if len(s) < entryBytes || s[0] != entryFormat {
		return entry{}, false
	}
	e := entry{
		term:       binary.BigEndian.Uint64([]byte(s[termOffset:timeOffset])),
		appendedAt: time.Unix(0, int64(binary.BigEndian.Uint64([]byte(s[timeOffset:entryBytes])))),
	}
	for rest := s[entryBytes:]; rest != ""; {
		if len(rest) < itemBytes {
			return entry{}, false
		}
		kind := rest[0]
		middle := uint64(binary.BigEndian.Uint32([]byte(rest[1:5])))
		end := middle + uint64(binary.BigEndian.Uint32([]byte(rest[5:itemBytes])))
		rest = rest[itemBytes:]
		if end > uint64(len(rest)) || kind != commandItem && kind != nameItem {
			return entry{}, false
		}
		e.items = append(e.items, item{kind, rest[:middle], rest[middle:end]})
		rest = rest[end:]
	}
	return e, true
}

// nodeID returns the node ID of a name.
func nodeID(name raft.ServerID) machine.NodeID {
	if n, err := strconv.ParseUint(string(name), 10, 31); err == nil && name[0] != '0' {
		return machine.NodeID(n)
	}
	return machine.NodeID(crc32.ChecksumIEEE([]byte(name)) | 1<<31)
}

// serverID returns the ID in a name. A server that has returned has a suffix after it.
func serverID(name raft.ServerID) raft.ServerID {
	id, _, _ := strings.Cut(string(name), "\x00#")
	return raft.ServerID(id)
}
