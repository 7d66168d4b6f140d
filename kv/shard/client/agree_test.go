package client

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/internal/selftest/kvdraw"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// A replica has a shard.State. That of the first shard also has the directory, which
// records the placement, and the register.
func TestReplicasAgree(t *testing.T) {
	goals := map[string]func(*replica, string) bool{
		"a branch is prepared":    func(r *replica, _ string) bool { return len(r.state.Branches()) > 0 },
		"a commit is undelivered": func(r *replica, _ string) bool { return len(r.state.Decisions()) > 0 },
		"keys are claimed":        func(r *replica, _ string) bool { return len(r.state.Claims()) > 0 },
		"an epoch has ended":      func(r *replica, _ string) bool { return r.state.Epoch() > 1 },
		"the register is swapped": func(_ *replica, result string) bool { return result == "swapped" },
		"the directory has a retired shard": func(r *replica, _ string) bool {
			d := r.directory.Load()
			return d != nil && len(d.Retired) > 0
		},
	}
	for want := shard.Filling; want <= shard.Dropped; want++ {
		goals[fmt.Sprint("the shard is ", want)] = func(r *replica, _ string) bool {
			phase, _ := r.state.Phase()
			return phase == want
		}
	}
	for _, want := range []shard.Outcome{shard.Blocked, shard.Stale, shard.Aborted, shard.Full, shard.Moved} {
		goals[fmt.Sprint("the outcome is ", want)] = func(_ *replica, result string) bool {
			a, err := shard.DecodeAnswer(result)
			return err == nil && a.Outcome == want
		}
	}
	m := agreetest.Machine[*replica]{
		New:     func(*rapid.T) *replica { return newReplica() },
		Command: drawReplicaCommand,
		View:    viewReplica,
		Goals:   goals,
	}
	// Large results are slow, and rsm and kv/client have them in each run.
	if sample.Full() {
		m.Large = func(*rapid.T, *replica) string {
			return encode(shard.Commit{Part: shard.Part{Txn: *kvdraw.Large()}})
		}
	}
	agreetest.Check(t, m)
}

func viewReplica(r *replica) string {
	var b strings.Builder
	s := r.state
	phase, handoff := s.Phase()
	fmt.Fprintln(&b, phase, handoff, s.Era(), s.Epoch(), r.Value())
	fmt.Fprintf(&b, "%+v\n%+v\n%+v\n", s.Claims(), s.Branches(), s.Decisions())
	if d := r.directory.Load(); d != nil {
		fmt.Fprintf(&b, "%+v\n", *d)
	}
	for era := range s.Era() + 2 {
		a, _ := s.Ask(shard.Recall{Span: ownKeys, Era: era})
		b.Write(a.AppendTo(nil))
	}
	// This shows the revision at which the shard began to serve.
	a, _ := s.Ask(shard.Changes{Span: ownKeys})
	b.Write(a.AppendTo(nil))
	return b.String() + kvdraw.View(s.Keys())
}

// The shard under test has all keys of package kvdraw. The shards 1 and 2 are its peers.
var (
	peerSplits = shard.Splits{"x", "y"}
	ownKeys    = peerSplits.Span(0)
)

func drawReplicaCommand(t *rapid.T, r *replica) string {
	_, isFirst := r.state.Place()
	switch {
	case isFirst && agreetest.OneIn(t, 4, "directory"):
		return string(drawDirectoryCommand(t, r.directory.Load()).AppendTo(nil))
	case agreetest.OneIn(t, 32, "register"):
		values := rapid.SampledFrom([]string{"", "a", "b"})
		return swapPrefix(values.Draw(t, "old")) + values.Draw(t, "new")
	}
	return encode(drawShardCommand(t, r.state))
}

func drawShardCommand(t *rapid.T, s *shard.State) shard.Command {
	phase, handoff := s.Phase()
	switch {
	case s.Epoch() == 0 && rapid.Bool().Draw(t, "by a handoff"):
		return shard.Create{Shard: shard.MaxShards, Span: ownKeys}
	case s.Epoch() == 0:
		return shard.Open{Splits: peerSplits}
	case phase == shard.Filling:
		return drawFilling(t)
	case phase == shard.Serving && agreetest.OneIn(t, 32, "freeze"):
		return shard.Freeze{Handoff: handoff + 1}
	case phase != shard.Serving && agreetest.OneIn(t, 4, "end the handoff"):
		resume := shard.Resume{Handoff: handoff}
		return agreetest.Pick[shard.Command](t, "end", resume, resume, shard.Retire{}, shard.Drop{})
	}
	return drawServing(t, s)
}

// drawFilling draws the commands of both ways to copy keys, in any order.
func drawFilling(t *rapid.T) shard.Command {
	small := rapid.Uint64Range(0, 2)
	leases := []kv.LeaseState{{Lease: 1 + small.Draw(t, "lease"), TTL: 3, Left: small.Draw(t, "left")}}
	pair := kv.Pair{Key: drawKey(t), Value: "copied", CreateRevision: 2, ModRevision: 2, Version: 1, Lease: small.Draw(t, "lease")}
	switch agreetest.Pick(t, "command", "sync", "sync", "sync", "sync", "load", "create", "thaw") {
	case "sync":
		c := shard.Sync{Source: drawPeer(t), Since: 2 * small.Draw(t, "passes"), Pairs: []kv.Pair{pair}}
		c.Revision = c.Since + 2
		if agreetest.OneIn(t, 4, "deleted") {
			c.Pairs[0] = kv.Pair{Key: pair.Key}
		}
		if c.Final = rapid.Bool().Draw(t, "final"); c.Final {
			c.Era, c.Limits, c.Leases = small.Draw(t, "era"), kvdraw.Limits(t), leases
		}
		return c
	case "load":
		return shard.Load{Leases: leases, Pairs: []kv.Pair{pair}}
	case "create":
		return shard.Create{Shard: shard.MaxShards, Span: ownKeys, Revision: 5, Era: small.Draw(t, "era"), Limits: kvdraw.Limits(t)}
	}
	return shard.Thaw{}
}

func drawServing(t *rapid.T, s *shard.State) shard.Command {
	era := s.Era() + agreetest.Pick[uint64](t, "later era", 0, 0, 0, 1)
	switch agreetest.Pick(t, "command", "keys", "keys", "keys", "prepare", "decide", "deliver", "deliver", "claim") {
	case "prepare":
		txn := twopc.Txn{Coordinator: shard.Coordinator(drawPeer(t)), Epoch: 1, Number: drawID(t).Number}
		return shard.Prepare{Txn: txn, Part: drawPart(t, s)}
	case "decide":
		votes := []shard.Vote{{Shard: 1, Yes: true}, {Shard: 2, Yes: !agreetest.OneIn(t, 4, "no")}}
		return shard.Commit{Part: drawPart(t, s), Epoch: s.Epoch(), Votes: votes, Era: era}
	case "deliver":
		if agreetest.OneIn(t, 4, "batch") {
			return shard.Batch{Commands: []shard.Deliver{drawDeliver(t, s, era), drawDeliver(t, s, era)}}
		}
		return drawDeliver(t, s, era)
	case "claim":
		id := drawID(t)
		claim := shard.Claim{ID: id, Footprint: shard.Footprint{Writes: shard.SpansOf(kv.Span{Key: drawKey(t)})}}
		return agreetest.Pick[shard.Command](t, "command", claim, claim, shard.Renew{ID: id}, shard.Release{ID: id}, shard.Advance{Era: era})
	}
	switch action := kvdraw.Next(t, s.Keys()).Do.(type) {
	case *kv.Txn:
		return shard.Commit{Part: shard.Part{ID: drawID(t), Txn: *action}}
	case kv.Pass:
		tick, _ := s.Ticking()
		return shard.Tick{Seen: tick}
	default:
		return shard.Maintain{Action: action}
	}
}

func drawKey(t *rapid.T) string { return agreetest.Pick(t, "key", "a", "b", "c", "d") }

func drawPeer(t *rapid.T) int { return agreetest.Pick(t, "peer", 1, 2) }

func drawID(t *rapid.T) shard.ID {
	n := rapid.Uint64Range(1, 4).Draw(t, "transaction")
	return shard.ID{Time: n, Number: n}
}

// drawPart draws a part of a transaction across shards.
func drawPart(t *rapid.T, s *shard.State) shard.Part {
	write := agreetest.Pick(t, "write", kv.Put(drawKey(t), "part"), kv.Delete(kv.Span{Key: drawKey(t)}))
	p := shard.Part{ID: drawID(t), Txn: kv.Txn{Then: []kv.Op{write}}}
	if rapid.Bool().Draw(t, "has read") {
		p.Seen.Spans = shard.SpansOf(kv.Span{Key: drawKey(t)})
		p.Seen.Revision = s.Keys().Revision() - agreetest.Pick[uint64](t, "age", 0, 1)
	}
	return p
}

// drawDeliver draws a message of a peer, mostly about a transaction that is open.
func drawDeliver(t *rapid.T, s *shard.State, era uint64) shard.Deliver {
	if branches := s.Branches(); len(branches) > 0 && rapid.Bool().Draw(t, "about a branch") {
		txn := rapid.SampledFrom(branches).Draw(t, "branch").Txn
		decision := twopc.Decision{Txn: txn, Outcome: agreetest.Pick(t, "outcome", twopc.Committed, twopc.Aborted)}
		return shard.Deliver{From: shard.OfNode(txn.Coordinator), Message: decision, Era: era}
	}
	number := shard.MaxShards
	if place, isStatic := s.Place(); isStatic {
		number = place.Shard
	}
	txn := twopc.Txn{Coordinator: shard.Coordinator(number), Epoch: s.Epoch(), Number: drawID(t).Number}
	if decisions := s.Decisions(); len(decisions) > 0 && !agreetest.OneIn(t, 4, "unknown") {
		txn = rapid.SampledFrom(decisions).Draw(t, "commit").Txn
	}
	message := agreetest.Pick[machine.Message](t, "message", twopc.Ack{Txn: txn}, twopc.Inquiry{Txn: txn})
	return shard.Deliver{From: drawPeer(t), Message: message}
}

func drawDirectoryCommand(t *rapid.T, d *directory.Directory) directory.Command {
	if d == nil {
		return directory.Found{Splits: peerSplits, Factor: 1}
	}
	nodes := rapid.SampledFrom([][]machine.NodeID{{1}, {2, 3}, {4}})
	at := rapid.IntRange(0, len(d.Serving)-1).Draw(t, "source")
	source := d.Serving[at]
	to := [][]machine.NodeID{nodes.Draw(t, "nodes"), nodes.Draw(t, "nodes")}
	all := []directory.Command{
		directory.SetFactor{Factor: rapid.IntRange(0, 3).Draw(t, "factor")},
		directory.SetLeaving{Nodes: nodes.Draw(t, "leaving")},
		directory.Begin{From: []int{source.Number}, To: to[:1]},
		directory.Begin{From: []int{source.Number}, Splits: shard.Splits{source.Span.Key + "m"}, To: to},
	}
	if at > 0 {
		all = append(all, directory.Begin{From: []int{d.Serving[at-1].Number, source.Number}, To: to[:1]})
	}
	for _, h := range d.Handoffs {
		waiting := h.Waiting[0]
		decision := twopc.Decision{Txn: twopc.Txn{Coordinator: shard.Coordinator(waiting), Epoch: 1, Number: 1}, Outcome: twopc.Committed}
		request := shard.Request{Shard: 1, Command: shard.Deliver{From: waiting, Message: decision}}
		all = append(all,
			directory.Copied{Handoff: h.ID(), Shard: waiting},
			directory.CopiedWithOutbox{Handoff: h.ID(), Outbox: directory.Outbox{Shard: waiting, Decisions: []shard.Request{request}}},
			directory.Abort{Handoff: h.ID()})
	}
	for _, retired := range d.Retired {
		all = append(all, directory.Forget{Shard: retired.Number})
	}
	return agreetest.Pick(t, "command", all...)
}
