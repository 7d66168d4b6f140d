package execution

import (
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// judge collects the anomalies of single reads.
type judge struct {
	execution *Execution
	findings  proof.Findings
}

// exists reports whether a version that operation k of a node read was left by
// another committed transaction. If not, it adds an anomaly: G1a, garbage read
// or future read (Adya's G1a; Elle §4.2).
func (b *judge) exists(node, k int32, v txn.Version) bool {
	if v == txn.Initial {
		return true
	}
	h, t := b.execution.History, b.execution.Txns[node]
	w := h.Versions[v]
	var anomaly isolation.Anomaly
	switch {
	case w.Txn == txn.Nobody:
		anomaly = isolation.GarbageRead
	case w.Txn == t:
		anomaly = isolation.FutureRead
	case h.Txns[w.Txn].Status == history.Fail:
		anomaly = isolation.G1a
	default:
		return true
	}
	if !b.findings.Full(anomaly) {
		b.impossible(anomaly, node, k, v)
	}
	return false
}

// impossible adds the finding of a read of a version that no committed
// transaction left.
func (b *judge) impossible(a isolation.Anomaly, node, k int32, v txn.Version) {
	h, t := b.execution.History, b.execution.Txns[node]
	w := h.Versions[v]
	read, write := proof.Place{Txn: t, Op: k}, proof.Place{Txn: w.Txn, Op: w.Op}
	switch a {
	case isolation.GarbageRead:
		b.findings.Addf(a, []proof.Place{read}, "%s read %s of key %v, which was never written", h.Name(t), h.FormatVersion(v), h.Keys[w.Key])
	case isolation.FutureRead:
		b.findings.Addf(a, []proof.Place{read, write}, "%s read %s of key %v before it wrote that itself", h.Name(t), h.FormatVersion(v), h.Keys[w.Key])
	default:
		b.findings.Addf(a, []proof.Place{read, write}, "%s read %s of key %v, which %s wrote, and failed",
			h.Name(t), h.FormatVersion(v), h.Keys[w.Key], h.Name(w.Txn))
	}
}

// intermediate finds a read of a version that its writer itself replaced or
// appended to: anomaly G1b.
func (b *judge) intermediate(node, k int32, v txn.Version, writer int32) {
	e := b.execution
	for _, w := range e.Writes(writer) {
		written := e.History.Versions[v]
		if w.Key != written.Key || w.Version == v || b.findings.Full(isolation.G1b) {
			continue
		}
		h, t := e.History, e.Txns[node]
		b.findings.Addf(isolation.G1b, []proof.Place{{Txn: t, Op: k}, {Txn: written.Txn, Op: written.Op}, {Txn: written.Txn, Op: w.Op}},
			"%s read %s of key %v, which %s wrote and then went on to %s", h.Name(t), h.FormatVersion(v), h.Keys[w.Key], h.Name(written.Txn), h.FormatVersion(w.Version))
	}
}

// internal adds the finding of a read that did not return what its transaction
// had written: anomaly internal.
func (b *judge) internal(node, k int32, own txn.Version) {
	if b.findings.Full(isolation.Internal) {
		return
	}
	h, t := b.execution.History, b.execution.Txns[node]
	w := h.Versions[own]
	b.findings.Addf(isolation.Internal, []proof.Place{{Txn: t, Op: w.Op}, {Txn: t, Op: k}},
		"%s wrote %s to key %v and then did %s", h.Name(t), h.FormatVersion(own), h.Keys[w.Key], display.Shorten(h.FormatOp(t, k)))
}

// repeatable adds the finding of two reads of a key that saw different
// versions: anomaly non-repeatable read.
func (b *judge) repeatable(node, earlier, k int32) {
	if b.findings.Full(isolation.NonRepeatableRead) {
		return
	}
	h, t := b.execution.History, b.execution.Txns[node]
	first, second := display.Contrast(h.FormatOp(t, earlier), h.FormatOp(t, k))
	b.findings.Addf(isolation.NonRepeatableRead, []proof.Place{{Txn: t, Op: earlier}, {Txn: t, Op: k}},
		"%s did %s and then %s", h.Name(t), first, second)
}

// duplicates finds an element that is in a list twice: anomaly duplicate
// elements.
func (b *builder) duplicates(node, k int32, list []txn.Version) {
	if b.seen == nil {
		b.seen = make([]int32, len(b.execution.History.Versions))
	}
	b.mark++
	for _, v := range list {
		if b.seen[v] == b.mark {
			if b.findings.Full(isolation.DuplicateElements) {
				return
			}
			h, t := b.execution.History, b.execution.Txns[node]
			b.findings.Addf(isolation.DuplicateElements, []proof.Place{{Txn: t, Op: k}},
				"%s read %s twice in the list of key %v", h.Name(t), h.FormatVersion(v), h.Keys[h.Versions[v].Key])
			return
		}
		b.seen[v] = b.mark
	}
}
