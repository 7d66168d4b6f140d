package ground

import "github.com/tenet-go/tenet/tla/smt/internal/checker"

// Model is a finite model of a script. As an error it is ErrSatisfiable.
type Model struct{ m *model }

func (*Model) Error() string { return ErrSatisfiable.Error() }

// Unwrap returns ErrSatisfiable.
func (*Model) Unwrap() error { return ErrSatisfiable }

// Elements returns the elements of a sort, or nil if the script lacks the sort.
func (x *Model) Elements(sort string) []int { return x.m.domain[x.m.script.SortOf[sort]] }

// Meaning returns what computes a symbol, or nil if the script lacks it. The
// values of a predicate are 0 and 1.
func (x *Model) Meaning(symbol string) func(args ...int) int {
	for _, f := range x.m.script.Symbols {
		if f.Op == checker.Function && f.Name == symbol {
			return func(args ...int) int { return x.m.apply(f, args) }
		}
	}
	return nil
}

func (m *model) apply(f *checker.Symbol, args []int) int {
	row := m.lookup(f, args)
	holds := row != 0
	switch rank := m.tables[f.ID].rank; {
	case f.Sort != checker.Bool && holds:
		return m.element[row]
	case f.Sort != checker.Bool:
		return m.domain[f.Sort][0]
	case rank != nil:
		holds = rank[args[0]] <= rank[args[1]]
	}
	if holds {
		return 1
	}
	return 0
}
