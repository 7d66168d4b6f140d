package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/causal"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/page"
)

// objectConsistencies returns what --consistency accepts for models of objects.
func objectConsistencies() []string {
	return append([]string{linearizability.Linearizable.String(), linearizability.Sequential.String()}, causal.Names()...)
}

// levelNames returns the levels of isolation that --consistency accepts for
// models of transactions.
func levelNames() []string {
	var names []string
	for _, m := range transaction.Models() {
		for _, level := range m.LevelNames() {
			if !slices.Contains(names, level) {
				names = append(names, level)
			}
		}
	}
	return names
}

// reportTransactions checks a history of transactions and returns the report.
func (f *checkFlags) reportTransactions(ctx context.Context, command *cobra.Command, r *report, info format.Info) (*transactionReport, error) {
	v, err := f.checkTransactions(ctx, command, r, info)
	if err != nil {
		return nil, err
	}
	f.noteLevel(r, v.Model)
	t := newLevelsReport(r, v)
	if f.isRepeatableRead(v.Model) {
		t.repeatableRead(v)
	}
	if asked := isolation.Canonical(f.consistency); asked != t.Consistency {
		t.Asked = asked
	}
	return t, nil
}

// noteLevel adds a note if databases mean another level by the name that the
// flags ask for.
func (f *checkFlags) noteLevel(r *report, m transaction.Model) {
	if isolation.Canonical(f.consistency) != transaction.RepeatableReadName {
		return
	}
	meaning := "Adya's level, which equals serializable without predicates"
	if f.isRepeatableRead(m) {
		meaning = "DBCop's level"
	}
	r.note("repeatable-read is %s; for PostgreSQL's REPEATABLE READ, use --consistency snapshot-isolation", meaning)
}

// checkTransactions checks the isolation levels of a history of transactions.
func (f *checkFlags) checkTransactions(ctx context.Context, command *cobra.Command, r *report, info format.Info) (*transaction.Verdict, error) {
	o, err := f.transactionOptions(r, info)
	if err != nil {
		return nil, err
	}
	line := newStatusLine(command)
	defer line.end()
	o.Progress = func(doing string) { line.draw(func() string { return "checking: " + doing }) }
	v, err := await(ctx, func() (*transaction.Verdict, error) { return transaction.Check(ctx, r.history, o) })
	if err == nil {
		r.assume(v.Assumptions)
		r.Questions = v.Questions
	}
	return v, err
}

// isRepeatableRead reports whether the flags ask for DBCop's repeatable read.
// This level is not in the chain of levels. For other models the name means
// Adya's level.
func (f *checkFlags) isRepeatableRead(m transaction.Model) bool {
	return m == transaction.Transactions && isolation.Canonical(f.consistency) == transaction.RepeatableReadName
}

func (t *transactionReport) outcome() string { return t.Verdict }

func (t *transactionReport) questions() []history.Question { return t.Questions }

func (t *transactionReport) writePage(f *checkFlags) error {
	var err error
	t.Page, err = f.createPage(t.File, func(w io.Writer) error { return page.Write(w, t.page()) })
	return err
}

// transactionOptions returns the options of transaction.Check that the flags
// stand for.
func (f *checkFlags) transactionOptions(r *report, info format.Info) (transaction.Options, error) {
	m, err := transaction.ParseModel(r.Model)
	if err != nil {
		return transaction.Options{}, err
	}
	o := transaction.Options{Model: m, OnlyLevel: f.onlyLevel}
	values, err := f.model.options()
	if err != nil {
		return o, err
	}
	if m == transaction.ListAppend {
		if values.HasInit {
			return o, errors.New("--init does not apply to --model list-append: lists start empty")
		}
	} else {
		o.Init, o.InitIfUnwritten = info.Init, true
	}
	if values.HasInit {
		o.Init, o.InitIfUnwritten = values.Init, false
	}
	if o.Assume, err = parseAssumptions(f.assume); err != nil {
		return o, err
	}
	if f.consistency == "" {
		return o, nil
	}
	name := f.consistency
	if f.isRepeatableRead(m) {
		name = "read-committed" // the rest is checked later
	}
	level, err := m.ParseLevel(name)
	if err != nil {
		return o, fmt.Errorf("--consistency: %w", err)
	}
	o.Level = &level
	return o, nil
}

// assumptions has the names that --assume accepts, and the option that each one
// sets.
var assumptions = []struct {
	name string
	set  func(*transaction.Assumptions)
}{
	{"read-before-write", func(a *transaction.Assumptions) { a.ReadBeforeWrite = true }},
	{"session-order", func(a *transaction.Assumptions) { a.SessionOrder = true }},
	{"real-time-order", func(a *transaction.Assumptions) { a.RealTimeOrder = true }},
}

func assumptionNames() []string {
	var names []string
	for _, a := range assumptions {
		names = append(names, a.name)
	}
	return names
}

func parseAssumptions(given []string) (transaction.Assumptions, error) {
	var a transaction.Assumptions
	for _, name := range given {
		i := slices.Index(assumptionNames(), name)
		if i < 0 {
			return a, fmt.Errorf("--assume %q: expected any of %s", name, strings.Join(assumptionNames(), ", "))
		}
		assumptions[i].set(&a)
	}
	return a, nil
}
