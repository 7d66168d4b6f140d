package faulttest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/linearizability/page"
	"github.com/tenet-go/tenet/linearizability/transaction"
	"github.com/tenet-go/tenet/linearizability/transaction/explain"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/proof"
	"github.com/tenet-go/tenet/linearizability/workload"
)

// checker decides the histories of a workload.
type checker struct {
	// property is what a valid history shows.
	property string
	// flags select the same check in tenet history check. They are empty for the
	// user's model, which that command does not know.
	flags  string
	decide decider
	// err is set if the checker's arguments are wrong.
	err error
}

// decider checks the page's history, and fills in the verdict and its evidence.
// originals has an element for each operation of that history.
type decider func(ctx context.Context, p *page.Page, originals []*original) error

// startsEmpty says that the servers are new, so that a value which no client wrote is
// a violation, and no question.
const startsEmpty = "initial=default"

func linearizable(name string, o model.Options) checker {
	m, err := model.New(name, o)
	flags := "--model " + name
	if o.HasInit {
		flags += " --init " + o.Init.String()
	}
	var readings history.Readings
	switch {
	case name == "counter":
		readings = "add-results=new"
	case !o.HasInit:
		readings = startsEmpty
	}
	if readings != "" {
		flags += " --reading " + string(readings)
	}
	return checker{"linearizable " + name, flags, decideLinearizable(m, readings), err}
}

func decideLinearizable(m model.Model, readings history.Readings) decider {
	return func(ctx context.Context, p *page.Page, _ []*original) error {
		p.History.Readings = readings
		v, err := linearizability.Check(ctx, m, p.History, linearizability.Options{})
		if err != nil {
			return err
		}
		showVerdict(p, v, func(position int32) int32 { return position })
		if v.Failed != nil && !v.Failed.Key.IsNil() {
			p.Reason = fmt.Sprintf("key %s: %s", v.Failed.Key, p.Reason)
		}
		return nil
	}
}

// showVerdict puts a verdict on the page. index maps a position in the verdict to
// an operation of the page's history.
func showVerdict(p *page.Page, v *linearizability.Verdict, index func(position int32) int32) {
	p.Verdict, p.Reason = v.Outcome.String(), v.Why
	if v.Failed == nil {
		return
	}
	p.Reason = "no order of the operations explains their results"
	if e := v.Explanation; e != nil {
		p.Reason, p.States, p.Earliest = e.Sentence, e.StatesBefore, index(e.Earliest)
		p.Anomaly = (*page.Anomaly)(e.Anomaly)
	}
	if w := v.Failed.Witness; w != nil {
		p.Pending = map[int32]bool{}
		for _, position := range w.Ops {
			i := index(position)
			p.Witness = append(p.Witness, i)
			p.Pending[i] = p.History.Operations[i].Return > w.Cut
		}
	}
}

var balanced = checker{
	property: "bank with a constant total",
	flags:    "--model jepsen-bank --total 0 --negative-balances",
	decide: func(_ context.Context, p *page.Page, _ []*original) error {
		bank, err := workload.New("jepsen-bank")
		if err != nil {
			return err
		}
		v, err := bank.Run(p.History, workload.Options{Total: new(int64), NegativeBalances: true})
		if err != nil {
			return err
		}
		p.Verdict, p.Reason = v.Outcome.String(), v.Why
		if len(v.Findings) > 0 {
			p.Reason, p.Witness = v.Findings[0].Sentence, v.Findings[0].Ops
			p.Explanation = "Accounts start at 0, and a transfer does not change their sum."
		}
		return nil
	},
}

func isolated(name string) checker {
	level, err := isolation.Parse(name)
	decide := func(ctx context.Context, p *page.Page, _ []*original) error {
		p.History.Readings = startsEmpty
		v, err := transaction.Check(ctx, p.History, transaction.Options{Model: transaction.ListAppend, Level: &level, OnlyLevel: true})
		if err != nil {
			return err
		}
		p.Verdict, p.Reason = v.Outcome.String(), v.Why
		i := slices.IndexFunc(v.Findings, func(f transaction.Finding) bool { return level.Implies(f.RulesOut) })
		if i < 0 {
			return nil
		}
		finding := v.Findings[i].Finding
		story, err := explain.New(v.History, &finding)
		if err != nil {
			return err
		}
		for _, t := range story.Transactions() {
			p.Witness = append(p.Witness, v.History.Txns[t].Source)
		}
		var text strings.Builder
		err = explain.Text(&text, v.History, []proof.Finding{finding}, 120)
		p.Reason, p.Explanation = explain.Meaning(finding.Anomaly), text.String()
		return err
	}
	return checker{level.String() + " list-append", "--model list-append --consistency " + level.String(), decide, err}
}
