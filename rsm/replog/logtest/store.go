package logtest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// store is the application of simulations: registers that count how often they
// were written. So a command that takes effect twice is noticed.
type store struct {
	registers []register
	// last is the effect of the command that was applied last.
	last effect
}

// register has a value, and the number of writes so far as its version. Both
// are 0 at the beginning.
type register struct{ value, version uint64 }

// effect is the write of a value to a key at an index of the log, and the
// version of the register after it.
type effect struct {
	index   uint64
	key     int
	value   uint64
	version uint64
}

func newStore(keys int) *store { return &store{registers: make([]register, keys)} }

// clone returns an independent copy.
func (s *store) clone() *store { return &store{slices.Clone(s.registers), s.last} }

// command returns the command that a client proposes for a write.
func (o operation) command() string { return fmt.Sprintf("%d=%d", o.key, o.value) }

// Apply writes a register, and answers with its version.
func (s *store) Apply(index uint64, command string) string {
	key, value, _ := strings.Cut(command, "=")
	k, errKey := strconv.Atoi(key)
	v, errValue := strconv.ParseUint(value, 10, 64)
	if errKey != nil || errValue != nil || k < 0 || k >= len(s.registers) {
		s.last = effect{index: index, key: -1}
		return fmt.Sprintf("%q is no command", command)
	}
	r := &s.registers[k]
	r.value, r.version = v, r.version+1
	s.last = effect{index, k, v, r.version}
	return strconv.FormatUint(r.version, 10)
}

// Snapshot returns the registers.
func (s *store) Snapshot() io.WriterTo {
	var b []byte
	for _, r := range s.registers {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, r.value), r.version)
	}
	return bytes.NewReader(b)
}

// Restore reads what Snapshot has written.
func (s *store) Restore(in io.Reader) error {
	b, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	if len(b) != 16*len(s.registers) {
		return errors.New("the snapshot has the wrong number of registers")
	}
	for i := range s.registers {
		s.registers[i] = register{binary.BigEndian.Uint64(b[16*i:]), binary.BigEndian.Uint64(b[16*i+8:])}
	}
	return nil
}

// replica is the application of a node and the sessions of its clients.
type replica struct {
	*rsm.Replica
	store *store
	// restored is the index of the snapshot that the replica was restored from.
	// image is the snapshot that it takes, if it is at an index at which
	// applications take one.
	restored uint64
	image    []byte
}

func (w *Workload) newReplica() *replica {
	s := newStore(w.Keys)
	r, err := rsm.NewReplica(s, w.Sessions)
	if err != nil {
		panic(err) // Workload.System checks the limits
	}
	return &replica{Replica: r, store: s}
}

func (r *replica) clone() *replica {
	s := r.store.clone()
	return &replica{r.Replica.Clone(s), s, r.restored, nil}
}

// image is a snapshot that an application has stored.
type image struct {
	index  uint64
	handle uint64
	bytes  []byte
}

// perform makes the application of a node carry out the commands of a step.
func (g *Crowd) perform(step *explore.Step) {
	at := step.After.ID
	r := g.replicas[at-1].clone()
	for _, a := range step.Applies {
		switch c := a.Command.(type) {
		case replog.Restored:
			r = g.restore(at, c.Restored())
		case replog.Committed:
			g.apply(at, r, c)
		}
	}
	if g.takesSnapshotAt(r.Applied()) {
		r.image = g.imageOf(at, r)
	}
	g.replicas = slices.Clone(g.replicas)
	g.replicas[at-1] = r
}

// apply applies entries, and answers the clients at the node. Entries that cannot
// follow are ignored: Order notes them as wrong.
func (g *Crowd) apply(at machine.NodeID, r *replica, c replog.Committed) {
	for e := range c.Committed() {
		if e.Index != r.Applied()+1 {
			return
		}
		if e.Internal {
			r.Pass(e.Index)
			continue
		}
		o := g.workload.applies(r, e.Index, e.Data)
		g.noteEffect(at, r, e.Index)
		if e.Request != 0 {
			g.told(r, e.Request, o)
		}
	}
}

// restore returns the application of a node after it was restored from a
// snapshot.
func (g *Crowd) restore(at machine.NodeID, s machine.Blob) *replica {
	r := g.workload.newReplica()
	for i := g.images.Len() - 1; i >= 0; i-- {
		if put := g.images.At(i); put.index == s.Index && put.handle == s.Handle {
			if err := r.Restore(bytes.NewReader(put.bytes)); err != nil {
				g.noteTwice("node %d restores %v: %v", at, s, err)
				return g.workload.newReplica()
			}
			r.restored = s.Index
			g.workload.restores(r)
			return r
		}
	}
	g.noteTwice("node %d restores %v, which no node has created", at, s)
	return r
}

// imageOf returns the bytes of the snapshot of an application. They must be the
// same as those of all other snapshots at the same index.
func (g *Crowd) imageOf(at machine.NodeID, r *replica) []byte {
	var b bytes.Buffer
	if _, err := r.Snapshot().WriteTo(&b); err != nil {
		g.noteTwice("node %d cannot write its snapshot at %d: %v", at, r.Applied(), err)
	}
	for i := g.images.Len() - 1; i >= 0; i-- {
		if put := g.images.At(i); put.index == r.Applied() && !bytes.Equal(put.bytes, b.Bytes()) {
			g.noteTwice("the snapshots of nodes %d and %d at %d differ", put.handle, at, put.index)
		}
	}
	return b.Bytes()
}

func (g *Crowd) takesSnapshotAt(applied uint64) bool {
	return applied%g.workload.SnapshotEvery == g.workload.SnapshotEvery-1
}

// noteEffect notes the effect of the entry at an index at a node. The first
// node that applies the entry determines its effect, which must not write a
// value that was written before. At the other nodes the entry must have the
// same effect.
func (g *Crowd) noteEffect(at machine.NodeID, r *replica, index uint64) {
	did := r.store.last
	took := did.index == index
	if index > g.decided {
		g.decided = index
		if !took {
			return
		}
		switch before := g.effectOf(did.value); {
		case did.key < 0:
			g.noteTwice("the entry at %d is not a client command", index)
		case before != nil:
			g.noteTwice("the write of %d to key %d takes effect twice, at %d and at %d", did.value, did.key, index, before.index)
		case g.saidToFail(did.value):
			g.noteUntrue("the write of %d to key %d takes effect at %d, but was reported as not applied", did.value, did.key, index)
		}
		g.effects = g.effects.With(did)
		return
	}
	was := effect{}
	for i := g.effects.Len() - 1; i >= 0 && g.effects.At(i).index >= index; i-- {
		was = *g.effects.At(i)
	}
	if was.index != index {
		was = effect{}
	}
	if !took {
		did = effect{}
	}
	if was != did {
		g.noteTwice("at node %d the entry at %d has the effect %v, but at other nodes %v", at, index, did, was)
	}
}

// effectOf returns the effect that has written a value, nil if there is none.
func (g *Crowd) effectOf(value uint64) *effect {
	for i := g.effects.Len() - 1; i >= 0; i-- {
		if e := g.effects.At(i); e.value == value {
			return e
		}
	}
	return nil
}

func (g *Crowd) saidToFail(value uint64) bool {
	for i := range g.failures.Len() {
		if *g.failures.At(i) == value {
			return true
		}
	}
	return false
}
