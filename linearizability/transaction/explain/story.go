package explain

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Story describes one finding. Its transactions are called T1, T2, ... in the
// order in which they occur in the finding.
type Story struct {
	history *txn.History
	finding *proof.Finding
	txns    []int32
	numbers map[int32]int
	// quoted has the operations that the finding quotes. For each it has the
	// versions that matter.
	quoted map[proof.Place][]txn.Version
}

// New returns the story of a finding. It returns an error if the finding refers
// to something that h does not have.
func New(h *txn.History, f *proof.Finding) (*Story, error) {
	s := &Story{history: h, finding: f, numbers: map[int32]int{}, quoted: map[proof.Place][]txn.Version{}}
	if err := s.validate(); err != nil {
		return nil, err
	}
	s.cycle(f.Cycle)
	for i := range f.Lemmas {
		s.edge(&f.Lemmas[i])
	}
	s.refutation(f.Refutation)
	s.places(f.Ops)
	return s, nil
}

// Transactions returns the transactions of the finding in order of their numbers.
func (s *Story) Transactions() []int32 { return slices.Clone(s.txns) }

// Name returns the name of a transaction: T1, T2, ... Transactions that are not
// in the finding have the name from txn.History.Name.
func (s *Story) Name(t int32) string {
	if n := s.numbers[t]; n > 0 {
		return "T" + strconv.Itoa(n)
	}
	return s.history.Name(t)
}

// Where returns the process of a transaction and its place in the input:
// "process 3, lines 17-20".
func (s *Story) Where(t int32) string {
	op := &s.history.Source.Operations[s.history.Txns[t].Source]
	text := op.Who()
	switch {
	case op.CallLine > 0 && op.ReturnLine > op.CallLine:
		text += fmt.Sprintf(", lines %d-%d", op.CallLine, op.ReturnLine)
	case op.CallLine > 0:
		text += fmt.Sprintf(", line %d", op.CallLine)
	case op.ReturnLine > 0:
		text += fmt.Sprintf(", line %d", op.ReturnLine)
	default:
		text += fmt.Sprintf(", operation %d", s.history.Txns[t].Source)
	}
	return text
}

// Ended says how a transaction ended. It is empty if the transaction returned ok.
func (s *Story) Ended(t int32) string {
	switch s.history.Txns[t].Status {
	case history.Fail:
		return "failed"
	case history.Info:
		if s.history.Txns[t].Committed {
			return "outcome unknown, but its writes were read"
		}
		return "outcome unknown"
	}
	return ""
}

// Quoted reports whether the finding quotes an operation.
func (s *Story) Quoted(t, op int32) bool {
	_, quoted := s.quoted[proof.Place{Txn: t, Op: op}]
	return quoted
}

// meet gives a transaction a number when it first occurs in the finding.
func (s *Story) meet(t int32) {
	if t != proof.None && s.numbers[t] == 0 {
		s.txns = append(s.txns, t)
		s.numbers[t] = len(s.txns)
	}
}

// cycle first numbers the transactions of a cycle, and then those that are only
// needed to show an edge.
func (s *Story) cycle(c proof.Cycle) {
	for i := range c {
		s.meet(c[i].From)
		s.meet(c[i].To)
	}
	for i := range c {
		s.edge(&c[i])
	}
}

// edge quotes the operations of an edge. For all of them, the versions that
// matter are those that the two ends of the edge wrote or read.
func (s *Story) edge(e *proof.Edge) {
	s.meet(e.From)
	s.meet(e.To)
	if !bare(e.Reason) {
		s.quoteEnds(e)
		if e.Reader != proof.None {
			s.meet(e.Reader)
		}
	}
	for i := range e.Path {
		p := &e.Path[i]
		s.edge(p)
		if vouched(e) {
			s.quoteEnds(p)
		}
	}
}

// quoteEnds quotes the operations that make an edge.
func (s *Story) quoteEnds(e *proof.Edge) {
	var versions []txn.Version
	places := [...]proof.Place{{Txn: e.From, Op: e.FromOp}, {Txn: e.To, Op: e.ToOp}, {Txn: e.Reader, Op: e.ReaderOp}}
	for _, p := range places[:2] {
		if op := s.op(p); op != nil {
			versions = append(versions, op.Version)
		}
	}
	for _, p := range places {
		s.quote(p, versions)
	}
}

// vouched reports whether the Path of an edge shows an order of versions for
// which the user vouched. The path then has one edge, with the operations that
// used the versions.
func vouched(e *proof.Edge) bool {
	return (e.Reason == proof.WW || e.Reason == proof.RW) && len(e.Path) == 1
}

// bare reports whether edges with a reason quote no operations.
func bare(r proof.Reason) bool { return r == proof.Process || r == proof.RealTime }

func (s *Story) quote(p proof.Place, versions []txn.Version) {
	op := s.op(p)
	if op == nil {
		return
	}
	matter := s.quoted[p]
	for _, v := range versions {
		if !slices.Contains(matter, v) {
			matter = append(matter, v)
		}
	}
	s.quoted[p] = matter
}

// op returns the operation at a place, or nil if there is none.
func (s *Story) op(p proof.Place) *txn.Op {
	if p.Txn == proof.None || p.Op == proof.None {
		return nil
	}
	return &s.history.Txns[p.Txn].Ops[p.Op]
}

func (s *Story) refutation(r *proof.Refutation) {
	if r == nil {
		return
	}
	if r.Cycle == nil {
		s.meet(r.A)
		s.meet(r.B)
	}
	s.cycle(r.Cycle)
	s.refutation(r.AFirst)
	s.refutation(r.BFirst)
}

// places quotes the operations of a finding that is not a cycle. The versions
// that matter are those that these operations wrote, those that no committed
// transaction wrote, and the first ones in which lists differ.
func (s *Story) places(ops []proof.Place) {
	var versions []txn.Version
	for _, p := range ops {
		s.meet(p.Txn)
		if op := s.op(p); op != nil && op.Kind != txn.Read {
			versions = append(versions, op.Version)
		}
	}
	for i, p := range ops {
		op := s.op(p)
		if op == nil {
			continue
		}
		s.quote(p, versions)
		s.quote(p, s.suspicious(op.List))
		for _, q := range ops[:i] {
			if other := s.op(q); other != nil && other.Key == op.Key {
				s.part(p, q, op.List, other.List)
			}
		}
	}
}

// suspicious returns the elements of a list that no committed transaction
// appended, and those that occur twice.
func (s *Story) suspicious(list []txn.Version) []txn.Version {
	var found []txn.Version
	seen := make(map[txn.Version]bool, len(list))
	for _, v := range list {
		if w := s.history.Versions[v].Txn; w == txn.Nobody || s.history.Txns[w].Status == history.Fail || seen[v] {
			found = append(found, v)
		}
		seen[v] = true
	}
	return found
}

// part quotes the first elements in which two lists differ.
func (s *Story) part(p, q proof.Place, a, b []txn.Version) {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			s.quote(p, []txn.Version{a[i]})
			s.quote(q, []txn.Version{b[i]})
			return
		}
	}
}

// Title returns the title of the finding: the name of the anomaly, Elle's name
// if that is different, and another common name.
func (s *Story) Title() string {
	name := display.Cut(display.Clean(string(s.finding.Anomaly)), maxName)
	if other := Elle(s.finding); other != "" && other != string(s.finding.Anomaly) {
		name += " (Elle: " + other + ")"
	}
	if also := Also(s.finding.Anomaly); also != "" {
		return name + ": " + also
	}
	return name
}
