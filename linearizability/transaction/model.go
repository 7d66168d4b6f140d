package transaction

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// Model says which operations transactions have, and what the names of levels
// mean.
type Model uint8

const (
	// ListAppend is Jepsen's list-append: transactions append to lists and read
	// whole lists. Levels have Elle's names: a level respects the order of
	// sessions only if its name has strong-session, strong or strict.
	ListAppend Model = iota
	// RWRegister is Jepsen's rw-register: transactions write and read
	// registers, and write each value to a key at most once. Levels have Elle's
	// names.
	RWRegister
	// Transactions has the operations of RWRegister. Its levels are those of
	// Biswas and Enea (OOPSLA 2019), from read committed on, which respect the
	// order of each session. Their read committed is called monotonic atomic
	// view in package isolation.
	Transactions
)

var modelNames = [...]string{"list-append", "rw-register", "transactions"}

// String returns the name of the model on the command line.
func (m Model) String() string { return modelNames[m] }

// Summary describes the operations of the model in one line.
func (m Model) Summary() string {
	return [...]string{
		"txn [[:append KEY ELEMENT] [:r KEY LIST] ...]: lists, each element appended once (Jepsen's list-append)",
		"txn [[:w KEY VALUE] [:r KEY VALUE] ...]: registers, no value written twice to a key (Jepsen's rw-register)",
		"the same; plain names of levels respect sessions, as Biswas and Enea define them (DBCop, Plume, AWDIT)",
	}[m]
}

// Models returns all models.
func Models() []Model { return []Model{ListAppend, RWRegister, Transactions} }

// ModelNames returns the names of all models.
func ModelNames() []string { return modelNames[:] }

// ParseModel returns the model with the given name.
func ParseModel(name string) (Model, error) {
	if i := slices.Index(modelNames[:], name); i >= 0 {
		return Model(i), nil
	}
	return 0, fmt.Errorf("unknown transaction model %q: expected one of %s", name, strings.Join(modelNames[:], ", "))
}

func (m Model) decoded() txn.Model {
	if m == ListAppend {
		return txn.Lists
	}
	return txn.Registers
}

// sessionNames are the names of the levels in the model Transactions that
// respect sessions.
var sessionNames = map[isolation.Base]string{
	isolation.MonotonicAtomicView:       "read-committed",
	isolation.ReadAtomic:                "read-atomic",
	isolation.Causal:                    "causal",
	isolation.ParallelSnapshotIsolation: "parallel-snapshot-isolation",
	isolation.SnapshotIsolation:         "snapshot-isolation",
	isolation.Serializable:              "serializable",
}

// LevelName returns the name of a level in the model.
func (m Model) LevelName(l isolation.Level) string {
	if m != Transactions {
		return l.String()
	}
	name := sessionNames[l.Base]
	switch {
	case l.Order == isolation.Session:
		return name
	case l.Base == isolation.Serializable:
		return l.String()
	}
	return "strong-" + name
}

// Levels returns the levels that have a name in the model. If one level implies
// another, the weaker one comes first. For histories without times, the levels
// that respect real time are left out.
func (m Model) Levels(timed bool) []isolation.Level {
	return slices.DeleteFunc(isolation.Levels(), func(l isolation.Level) bool {
		if !timed && l.Order == isolation.RealTime {
			return true
		}
		return m == Transactions && (l.Order == isolation.Unordered || sessionNames[l.Base] == "")
	})
}

// LevelNames returns the names of all levels of the model.
func (m Model) LevelNames() []string {
	var names []string
	for _, l := range m.Levels(true) {
		names = append(names, m.LevelName(l))
	}
	return names
}

// ParseLevel returns the level with the given name in the model. It also
// accepts names that are used elsewhere; for Transactions, these mean the form
// of the level that respects sessions.
func (m Model) ParseLevel(name string) (isolation.Level, error) {
	if m != Transactions {
		return isolation.Parse(name)
	}
	if isolation.Canonical(name) == RepeatableReadName {
		return isolation.Level{}, errRepeatableRead
	}
	if ours, other := dbcopNames[isolation.Canonical(name)]; other {
		name = ours
	}
	for _, l := range m.Levels(true) {
		if m.LevelName(l) == isolation.Canonical(name) {
			return l, nil
		}
	}
	l, err := isolation.Parse(name)
	l.Order = max(l.Order, isolation.Session)
	if err == nil && sessionNames[l.Base] != "" {
		return l, nil
	}
	return isolation.Level{}, fmt.Errorf("model %s has no level %q: expected one of %s", m, name, strings.Join(m.LevelNames(), ", "))
}
