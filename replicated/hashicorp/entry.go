package hashicorp

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// An entry is one command of package replicated. Its header has the format, the
// proposal's ID (or 0), the term and the leader's time. Items follow, each with
// a kind and two byte strings.
const (
	entryFormat = 0xc1 // begins no UTF-8 or MessagePack value
	headerSize  = 1 + 3*8
	itemSize    = 1 + 2*4

	itemCommand = 1 // data and extensions
	itemName    = 2 // a server ID, and nothing or a mark
)

// The marks say whether a node is staged. They are no items of their own, because
// releases up to 5 reject unknown items, but ignore marks.
const markStaged, markUnstaged = "staged", "unstaged"

func newHeader(id, term uint64, now time.Time) []byte {
	b := binary.BigEndian.AppendUint64([]byte{entryFormat}, id)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, term), uint64(now.UnixNano()))
}

func appendItem(b []byte, kind byte, first, second []byte) []byte {
	b = binary.BigEndian.AppendUint32(append(b, kind), uint32(len(first)))
	b = binary.BigEndian.AppendUint32(b, uint32(len(second)))
	return append(append(b, first...), second...)
}

func nameEntry(id raft.ServerID) string {
	return string(appendItem(newHeader(0, 0, time.Now()), itemName, []byte(id), nil))
}

func stageEntry(name raft.ServerID, staged bool) string {
	mark := markUnstaged
	if staged {
		mark = markStaged
	}
	return string(appendItem(newHeader(0, 0, time.Now()), itemName, []byte(name), []byte(mark)))
}

// blankEntry returns an entry without effect. All releases ignore an empty name.
func blankEntry() string {
	return string(appendItem(newHeader(0, 0, time.Now()), itemName, nil, nil))
}

// markedName is a decoded itemName.
type markedName struct {
	name raft.ServerID
	mark string
}

// entry is a decoded entry. Its logs have no index yet.
type entry struct {
	id    uint64
	logs  []*raft.Log
	names []markedName
}

var errEntry = errors.New("hashicorp: the command was not made by Raft.Apply, and was ignored")

func decodeEntry(s string) (entry, error) {
	if len(s) < headerSize || s[0] != entryFormat {
		return entry{}, errEntry
	}
	e := entry{id: binary.BigEndian.Uint64([]byte(s[1:9]))}
	term, now := binary.BigEndian.Uint64([]byte(s[9:17])), time.Unix(0, int64(binary.BigEndian.Uint64([]byte(s[17:25]))))
	for s = s[headerSize:]; s != ""; {
		if len(s) < itemSize {
			return entry{}, errEntry
		}
		kind, middle := s[0], uint64(binary.BigEndian.Uint32([]byte(s[1:5])))
		end := middle + uint64(binary.BigEndian.Uint32([]byte(s[5:9])))
		switch s = s[itemSize:]; {
		case end > uint64(len(s)) || kind != itemCommand && kind != itemName:
			return entry{}, errEntry
		case kind == itemName:
			e.names = append(e.names, markedName{raft.ServerID(s[:middle]), s[middle:end]})
		default:
			// Each log has its own memory, because the FSM may keep it.
			e.logs = append(e.logs, &raft.Log{
				Type: raft.LogCommand, Term: term, AppendedAt: now,
				Data: append([]byte(nil), s[:middle]...), Extensions: append([]byte(nil), s[middle:end]...),
			})
		}
		s = s[end:]
	}
	return e, nil
}
