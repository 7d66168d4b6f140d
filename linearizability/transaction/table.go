package transaction

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
)

// table holds what is known about each level. If a level holds, so do all
// levels that it implies. If a level is violated, so are all levels that imply
// it.
type table struct {
	rows []LevelVerdict
	// contradicted has the levels with proofs of both outcomes. They stay undecided.
	contradicted []isolation.Level
}

func newTable(levels []isolation.Level) *table {
	t := &table{rows: make([]LevelVerdict, len(levels))}
	for i, l := range levels {
		t.rows[i].Level = l
	}
	return t
}

// row returns the row of a level, or nil if the table does not have the level.
func (t *table) row(l isolation.Level) *LevelVerdict {
	for i := range t.rows {
		if t.rows[i].Level == l {
			return &t.rows[i]
		}
	}
	return nil
}

// undecided reports whether the table has the level and its outcome is unknown.
func (t *table) undecided(l isolation.Level) bool {
	row := t.row(l)
	return row != nil && row.Outcome == engine.Undecided
}

// holds records that a level holds, and with it all levels that it implies.
func (t *table) holds(l isolation.Level, by string, certified bool, holds *proof.Holds) {
	for i := range t.rows {
		row := &t.rows[i]
		if !l.Implies(row.Level) {
			continue
		}
		t.enter(row, engine.Valid, by, certified)
		row.Holds = nil
		if row.Level == l && row.Outcome == engine.Valid {
			row.Holds = holds
		}
	}
}

// violated records that a level is violated, and with it all levels that imply it.
func (t *table) violated(l isolation.Level, by string, certified bool) {
	for i := range t.rows {
		if row := &t.rows[i]; row.Level.Implies(l) {
			t.enter(row, engine.Invalid, by, certified)
		}
	}
}

// enter records an outcome. If there are proofs of different outcomes, this is
// a bug in Tenet; the row then says so and is undecided.
func (t *table) enter(row *LevelVerdict, outcome engine.Outcome, by string, certified bool) {
	switch {
	case slices.Contains(t.contradicted, row.Level):
	case row.Outcome == outcome:
		row.Certified = row.Certified || certified
	case row.Outcome == engine.Undecided:
		*row = LevelVerdict{Level: row.Level, Outcome: outcome, Engine: by, Certified: certified}
	case certified && !row.Certified:
		why := fmt.Sprintf("%s said %q without a proof, and %s %q with one (a bug in Tenet; please report it)", row.Engine, row.Outcome, by, outcome)
		*row = LevelVerdict{Level: row.Level, Outcome: outcome, Engine: by, Certified: true, Why: why}
	case certified:
		why := fmt.Sprintf("%s says %q and %s %q (a bug in Tenet; please report it)", row.Engine, row.Outcome, by, outcome)
		*row = LevelVerdict{Level: row.Level, Engine: row.Engine, Why: why}
		t.contradicted = append(t.contradicted, row.Level)
	default:
		row.Why = fmt.Sprintf("%s says %q, and %s %q without a proof (a bug in Tenet; please report it)", row.Engine, row.Outcome, by, outcome)
	}
}

// why records why a level is undecided.
func (t *table) why(l isolation.Level, text string) {
	if row := t.row(l); row != nil && row.Outcome == engine.Undecided && row.Why == "" {
		row.Why = text
	}
}
