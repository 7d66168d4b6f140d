package upgrade

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

// replica is an instance that applies the history and restores snapshots. It is
// compared with the reference of its build after each step.
type replica struct {
	instance
	history  *history
	position int
	// restored is the last snapshot that it has restored, or nil.
	restored *header
}

// header precedes the application's part of a snapshot.
type header struct {
	Build    build
	Position uint32
}

func (h *history) newReplica(b build) *replica {
	return &replica{instance: h.pair.newInstance(b), history: h}
}

// step applies the next entry, and returns its result.
func (r *replica) step(e entry) (string, *finding) {
	r.position++
	if f := r.history.record(r.position, e); f != nil {
		return "", f
	}
	want, f := r.history.expect(r.build, r.position)
	if f != nil {
		return "", f
	}
	got, f := r.apply(e)
	if f != nil {
		return "", f
	}
	return got.result, r.compare(r.describe(got), want)
}

func (r *replica) snapshot() ([]byte, *finding) {
	var b bytes.Buffer
	_ = binary.Write(&b, binary.BigEndian, header{r.build, uint32(r.position)}) // a header has a fixed size
	if err := r.writeSnapshot(&b); err != nil {
		return nil, found(complete, "%v cannot write a snapshot after %d commands: %v", r.build, r.position, err)
	}
	return b.Bytes(), nil
}

// install replaces the state with a result of snapshot.
func (r *replica) install(snapshot []byte) *finding {
	in := bytes.NewReader(snapshot)
	head := new(header)
	if err := binary.Read(in, binary.BigEndian, head); err != nil || int(head.Position) > len(r.history.log) {
		return found(oneLog, "it restores a snapshot that no replica has written")
	}
	r.restored, r.position = head, int(head.Position)

	// If the builds differ before the snapshot, that is the cause of what follows.
	want, f := r.history.expect(r.build, r.position)
	if f != nil {
		return f
	}
	if err := r.restore(in); err != nil {
		f := found(complete, "%v cannot restore %s: %v", r.build, r.source(), err)
		if r.downgrades() {
			f.refused = true
			f.message += ". Write the old format until a command with the new version is applied, or set NoRollback"
		}
		return f
	}
	// A snapshot has no result.
	return r.compare(r.describe(outcome{result: want.result}), want)
}

// downgrades reports whether the old build has got a snapshot of the new one.
func (r *replica) downgrades() bool { return r.build == oldBuild && r.restored.Build == newBuild }

// source describes the last snapshot.
func (r *replica) source() string {
	index := uint64(0)
	if r.restored.Position > 0 {
		index = r.history.log[r.restored.Position-1].index
	}
	return fmt.Sprintf("a snapshot that %v has taken at log index %d", r.restored.Build, index)
}

// compare explains why the replica differs from the reference of its build, if it does.
func (r *replica) compare(got, want outcome) *finding {
	if got.equal(want) {
		return nil
	}
	h := r.history
	want, f := h.reproduce(r.build, r.position)
	if f != nil {
		return f
	}
	if r.restored == nil || got.equal(want) {
		return h.varies(r.build, r.position, got, want)
	}
	f = found(complete, "%v has restored %s. Then, %s. So Snapshot leaves out a part of the state, or Restore ignores a part or keeps one of the former state",
		r.build, r.source(), h.contrast(r.position, "this instance", got, "one that has applied all commands", want))
	if r.downgrades() && !h.pair.NoRolling {
		f.message += ". Even without a rollback, an old node that falls behind gets such a snapshot: if the format has changed, the old Restore must fail on it"
	}
	return f
}
