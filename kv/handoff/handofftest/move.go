package handofftest

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// move is a command in flight. Those of leaders and of recovery tasks are
// timers, which are fair. The others are requests.
type move struct {
	action  machine.Action
	to      int // a shard, or theDirectory
	command string
	// A part of a copy has its source, its handoff, and its key, final or 0. A
	// client's command has its home and the number of its operation. Others have id 0.
	from, id, key int
	// A Sync has the revisions of its pass.
	since, revision int
}

const theDirectory = -1

func toShard(to int, c interface{ AppendTo([]byte) []byte }) move {
	return move{action: machine.Action(reflect.TypeOf(c).Name()), to: to, command: string(c.AppendTo(nil))}
}

func toDirectory(c directory.Command) move { return toShard(theDirectory, c) }

func (m move) of(from, id int) move      { m.from, m.id = from, id; return m }
func (m move) with(c shard.Command) move { m.command = string(c.AppendTo(nil)); return m }

func (m move) forShard() shard.Command { return bounds.Must(shard.DecodeCommand(m.command)) }
func (m move) forDirectory() directory.Command {
	return bounds.Must(directory.DecodeCommand(m.command))
}

// copies reports whether the move is a part of a copy.
func (m move) copies() bool { return m.id >= shard.MaxShards }

// part identifies a part of a copy.
func (m move) part() move { m.command = ""; return m }

func (m move) compare(o move) int {
	return cmp.Or(m.to-o.to, m.from-o.from, m.id-o.id, m.key-o.key, m.since-o.since, m.revision-o.revision, strings.Compare(m.command, o.command))
}

// AppendTo implements machine.Timer and machine.Op.
func (m move) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUints(b, m.to+1, m.from, m.id, m.key, m.since, m.revision), m.command)
}

func (m move) String() string {
	switch {
	case m.to == theDirectory:
		return fmt.Sprintf("%s%+v", m.action, m.forDirectory())
	case m.copies():
		return fmt.Sprintf("%s%v from shard %d to %d", m.action, m.forShard(), m.from, m.to)
	case m.id != 0:
		return fmt.Sprintf("%s of operation %d with home %d to shard %d", m.action, m.id, m.from, m.to)
	}
	return fmt.Sprintf("%s%v to shard %d", m.action, m.forShard(), m.to)
}

// moves is a sorted set. It is never changed in place.
type moves []move

func (s moves) has(m move) bool {
	_, found := slices.BinarySearchFunc(s, m, move.compare)
	return found
}

func (s moves) plus(more ...move) moves {
	for _, m := range more {
		if at, found := slices.BinarySearchFunc(s, m, move.compare); !found {
			s = slices.Insert(slices.Clip(s), at, m)
		}
	}
	return s
}

// offers are the requests that have an effect in the current state.
type offers struct{ moves }

// Offers implements explore.Ghost.
func (o offers) Offers() (all []explore.Offer) {
	for _, m := range o.moves {
		all = append(all, explore.Offer{Node: 1, Request: machine.Request{ID: 1, Op: m}})
	}
	return all
}

// Observe implements explore.Ghost.
func (offers) Observe(s *explore.Step) explore.Ghost { return offers{storeOf(s.After).requests} }

// AppendTo implements explore.Ghost.
func (o offers) AppendTo(b []byte) []byte { return wire.AppendList(b, o.moves) }

// nothing is the storage: the logs of the shards are reliable.
type nothing struct{}

func (nothing) Add(machine.Record) error { return errors.New("handofftest: there are no records") }
func (n nothing) Clone() machine.Durable { return n }
func (nothing) AppendTo(b []byte) []byte { return b }

// number returns the number that a key or value is, and 0 for none.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}
