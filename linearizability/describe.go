package linearizability

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/page"
)

// String returns the verdict as a sentence. For a violation, it names the
// operation that cannot be placed.
func (v Verdict) String() string {
	property := "linearizable"
	if v.Consistency == Sequential {
		property = "sequentially consistent"
	}
	operations := display.Plural(v.Operations, "operation")
	var text string
	switch v.Outcome {
	case engine.Valid:
		text = fmt.Sprintf("The history of %s is %s.", operations, property)
	case engine.Invalid:
		text = fmt.Sprintf("The history of %s is not %s: %s", operations, property, v.violation())
	default:
		return fmt.Sprintf("It is undecided whether the history of %s is %s: %s.", operations, property, v.Why)
	}
	if !v.Certified {
		text += " This verdict is not certified."
	}
	if len(v.Assumptions) > 0 {
		text += fmt.Sprintf(" It rests on %s, which Verdict.Assumptions lists.", display.Plural(len(v.Assumptions), "assumption"))
	}
	return text
}

// violation returns the sentence that explains an invalid verdict.
func (v *Verdict) violation() string {
	sentence := "no order of the operations explains their results."
	if v.Explanation != nil {
		sentence = display.Clean(v.Explanation.Sentence) // it quotes the history
	}
	// The key of a Porcupine partition is only its number.
	_, isPorcupine := v.Model.(*adapter)
	if v.Failed == nil || v.Failed.Key.IsNil() || isPorcupine {
		return sentence
	}
	return fmt.Sprintf("on key %s, %s", v.Failed.Key, sentence)
}

// WritePage draws the verdict in an HTML file that needs no network. For a
// violation, the page shows the operations that prove it. It works for verdicts
// of [Check] and [CheckPorcupine], and uses a Porcupine model's DescribeOperation
// and DescribeState. An existing file is replaced.
func (v *Verdict) WritePage(file string) error {
	var html bytes.Buffer
	if err := page.Write(&html, v.page()); err != nil {
		return err
	}
	return os.WriteFile(file, html.Bytes(), 0o644)
}

func (v *Verdict) page() page.Page {
	drawn, index := v.drawnHistory()
	p := page.Page{
		History:    drawn,
		Engine:     v.EnginesUsed(),
		Verdict:    v.Outcome.String(),
		Sequential: v.Consistency == Sequential,
		Reason:     v.String(),
		Earliest:   -1,
	}
	if v.Model != nil {
		p.Model = v.Model.Name()
	}
	if v.Certified {
		p.Certified = "certified by an independent checker"
	}
	if v.Outcome == engine.Valid {
		for i := range v.Parts {
			for _, op := range v.Parts[i].Order {
				p.Order = append(p.Order, index(op))
			}
		}
	}
	if e := v.Explanation; e != nil {
		p.Earliest = index(e.Earliest)
		p.States = e.StatesBefore
		p.Anomaly = (*page.Anomaly)(e.Anomaly)
	}
	if v.Failed != nil && v.Failed.Witness != nil {
		witness := v.Failed.Witness
		p.Pending = map[int32]bool{}
		for _, op := range witness.Ops {
			i := index(op)
			p.Witness = append(p.Witness, i)
			p.Pending[i] = drawn.Operations[i].Return > witness.Cut
		}
	}
	return p
}

// drawnHistory returns the history of the page, and a function that maps a
// position in the verdict to an index in that history.
func (v *Verdict) drawnHistory() (*history.History, func(position int32) int32) {
	same := func(position int32) int32 { return position }
	if v.History != nil {
		return v.History, same
	}
	a, isPorcupine := v.Model.(*adapter)
	if !isPorcupine || len(v.Parts) == 0 {
		// A check that was abandoned has no parts, and may still use its operations.
		return &history.History{Name: "history"}, same
	}

	ops := slices.Clone(a.ops)
	sortByCall(ops)
	drawn := &history.History{Name: "history"}
	indexes := map[int32]int32{}
	for i := range ops {
		op := &ops[i]
		indexes[op.position] = int32(i)
		// The page omits an output that equals the input, so this is the whole label.
		label := history.Symbol(a.describe(op))
		drawn.Operations = append(drawn.Operations, history.Operation{
			Process: int64(op.client), Key: partitionName(a, op), Status: history.OK,
			Input: label, Output: label,
			Call: op.start, Return: op.end,
			CallTime: history.NoTime, ReturnTime: history.NoTime,
		})
	}
	return drawn, func(position int32) int32 { return indexes[position] }
}

// partitionName returns the key under which the page shows a Porcupine partition.
// A bare number would look like a position in the order.
func partitionName(a *adapter, op *porcupineOp) history.Value {
	if !a.keyed {
		return history.Nil
	}
	return history.Symbol(fmt.Sprint("partition ", op.partition))
}
