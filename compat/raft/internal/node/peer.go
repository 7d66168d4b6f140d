package node

import (
	"reflect"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/storage"
	"github.com/tenet-go/tenet/compat/raft/internal/wire"
	"github.com/tenet-go/tenet/machine"
	core "github.com/tenet-go/tenet/raft"
)

// maxQueuedAppends is far more than the core has in flight. Others are dropped.
const maxQueuedAppends = 64

// peer is another server, with the messages that wait for it. It has two lines,
// so that a heartbeat never waits for a snapshot or for the other's disk.
type peer struct {
	raft.Server
	id machine.NodeID

	bulk    line
	appends []queuedAppend
	// cursor is set while the peer gets entries that the core no longer has.
	cursor *storage.Cursor
	// snapshotPause has followed the last snapshot, if that has failed.
	snapshotPause time.Duration

	express line
	// small has at most one message of each type: the newest.
	small []machine.Message

	// contact is the time of its last response, or of this leader's election.
	contact time.Time
	// failing says that the last heartbeat has failed.
	failing bool
	// dropAt is set once the peer is no member. It gets the log until then, or
	// until it knows of its removal, so that it does not campaign.
	dropAt time.Time
}

// line has one call in flight at a time.
type line struct {
	busy bool
	// pausedUntil spares a server that is down a call for each message.
	pausedUntil time.Time
}

type queuedAppend struct {
	core.AppendRequest
	bytes int
	since time.Time
}

func (n *Node) peer(id machine.NodeID) *peer {
	for _, p := range n.peers {
		if p.id == id {
			return p
		}
	}
	return nil
}

func (n *Node) updatePeers(servers []raft.Server) {
	now := n.env.Now()
	for _, p := range n.peers {
		if p.dropAt.IsZero() {
			p.dropAt = now.Add(n.responseTimeout())
		}
	}
	for _, server := range servers {
		if server.ID == n.self.ID {
			continue
		}
		id := entry.NodeID(server.ID)
		p := n.peer(id)
		if p == nil {
			p = &peer{id: id, contact: now}
			n.peers = append(n.peers, p)
		}
		p.Server = server
		p.dropAt = time.Time{}
	}
}

// enqueue queues a message. It drops those that the core may lose at any time.
func (n *Node) enqueue(to machine.NodeID, m machine.Message) {
	p := n.peer(to)
	if p == nil {
		return // a former member
	}
	if request, ok := m.(core.AppendRequest); ok {
		p.addAppend(request, n.now, n.env.Limits.MessageBytes)
		return
	}
	// The others are calls, which only quiet groups need, and snapshots, which
	// catchUp sends.
	if wire.IsSmallRequest(m) {
		p.addSmall(m)
	}
}

// addSmall lets a message take the place of an older one of its type. At the end of
// the queue, one that is repeated during each call would never be sent.
func (p *peer) addSmall(m machine.Message) {
	at := slices.IndexFunc(p.small, func(old machine.Message) bool { return reflect.TypeOf(old) == reflect.TypeOf(m) })
	if at < 0 {
		p.small = append(p.small, m)
		return
	}
	p.small[at] = m
}

// addAppend joins a request to the previous one if it continues that. The result
// is a request that the core could have sent, and it shares one sync.
func (p *peer) addAppend(m core.AppendRequest, now time.Time, maxBytes int) {
	bytes := 0
	for _, e := range m.Entries {
		bytes += entry.Size(e)
	}
	if len(p.appends) > 0 {
		last := &p.appends[len(p.appends)-1]
		continues := last.Term == m.Term && last.PrevIndex+uint64(len(last.Entries)) == m.PrevIndex
		fits := last.bytes+bytes <= maxBytes || last.bytes == 0 || bytes == 0
		if continues && fits {
			// The core's slices are clipped, so this overwrites nothing of its log.
			last.Entries = append(last.Entries, m.Entries...)
			last.Commit = m.Commit
			last.bytes += bytes
			return
		}
	}
	if len(p.appends) < maxQueuedAppends {
		p.appends = append(p.appends, queuedAppend{m, bytes, now})
	}
}

func (p *peer) forgetMessages() {
	p.appends = nil
	p.small = nil
	p.cursor = nil
}
