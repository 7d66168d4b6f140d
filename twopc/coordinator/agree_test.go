package coordinator

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/rsm"
)

// So agreetest compares the digests, as tenet node verify does.
var _ rsm.Digester = (*replica)(nil)

func TestReplicasAgree(t *testing.T) {
	m := agreetest.Machine[*replica]{
		New:     func(*rapid.T) *replica { return &replica{ledger: newLedger()} },
		Command: drawLedgerCommand,
		// Package fmt prints maps in the order of their keys.
		View: func(r *replica) string { return fmt.Sprintf("%+v", *r.ledger) },
		Goals: map[string]func(*replica, string) bool{
			"a record is rejected":     func(_ *replica, result string) bool { return result == "\x00" },
			"an incarnation is fenced": func(r *replica, _ string) bool { return hasKind(r.ledger.incarnations, kindFence) },
			"a commit is recorded":     func(r *replica, _ string) bool { return hasKind(r.ledger.decisions, kindCommit) },
			"an abort is recorded":     func(r *replica, _ string) bool { return hasKind(r.ledger.decisions, kindAbort) },
			"a commit is forced":       func(r *replica, _ string) bool { return hasKind(r.ledger.decisions, kindForce) },
		},
	}
	// Large results are slow, and rsm and kv/client have them in each run.
	if sample.Full() {
		m.Large = drawLargeLedgerCommand
	}
	agreetest.Check(t, m)
}

func hasKind(entries map[string]entry, k kind) bool {
	for _, e := range entries {
		if e.kind == k {
			return true
		}
	}
	return false
}

func drawLedgerCommand(t *rapid.T, r *replica) string {
	// To save time, the large record stays only for a few reads.
	if _, hasLarge := r.ledger.decisions[largeTransaction]; hasLarge {
		if rapid.Bool().Draw(t, "read") {
			return readCommand
		}
		return string(batch{{kind: kindExpire, id: largeTransaction}}.AppendTo(nil))
	}
	if agreetest.OneIn(t, 16, "read") {
		return readCommand
	}
	var rs batch
	for range rapid.IntRange(1, 3).Draw(t, "records") {
		rs = append(rs, drawRecord(t))
	}
	return string(rs.AppendTo(nil))
}

func drawRecord(t *rapid.T) record {
	r := record{
		kind:      agreetest.Pick(t, "kind", kindOpen, kindOpen, kindHeartbeat, kindFence, kindRetire, kindCommit, kindCommit, kindAbort, kindForce, kindEnd, kindExpire),
		node:      rapid.Uint64Range(1, 2).Draw(t, "node"),
		resources: agreetest.Pick(t, "resources", []string{"a"}, []string{"b", "a"}),
	}
	log := 1
	if agreetest.OneIn(t, 16, "another log") {
		log = 2
	}
	r.id = fmt.Sprintf("tenet-00000000-%08x-%016x", log, rapid.IntRange(1, 4).Draw(t, "nonce"))
	if r.kind >= kindCommit {
		r.id += agreetest.Pick(t, "number", "-1", "-2")
	}
	return r
}

const largeTransaction = "tenet-00000000-00000001-0000000000000001-f"

// drawLargeLedgerCommand makes the ledger large, and so the result of a read.
func drawLargeLedgerCommand(*rapid.T, *replica) string {
	name := strings.Repeat("r", agreetest.LargeResult)
	return string(batch{{kind: kindAbort, id: largeTransaction, resources: []string{name}}}.AppendTo(nil))
}
