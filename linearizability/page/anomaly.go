package page

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// Anomaly is a well-known pattern that explains a violation. An explain.Anomaly
// converts to it.
type Anomaly struct {
	// Name is a noun, such as "lost update".
	Name string
	// Ops are the operations of Page.History that form the anomaly.
	Ops []int32
	// Labels has for each of Ops the steps that matter.
	Labels []string
}

func (p *Page) validateAnomaly() error {
	a := p.Anomaly
	if a == nil {
		return nil
	}
	if len(a.Labels) != len(a.Ops) {
		return fmt.Errorf("page: Anomaly has %d operations and %d labels: expected a label for each", len(a.Ops), len(a.Labels))
	}
	return p.validateOps("Anomaly", a.Ops)
}

// focus makes the anomaly the failing part. The possible states are dropped, and
// so are the open operations: both describe the larger part.
func (p *Page) focus() {
	if p.Verdict != invalid {
		p.Anomaly = nil
	}
	if p.Anomaly == nil {
		return
	}
	p.Witness = p.Anomaly.Ops
	p.States = nil
	p.Pending = nil
	if !slices.Contains(p.Witness, p.Earliest) {
		p.Earliest = -1
	}
}

// label is like the function label, but shows only the steps of an anomaly.
func (p *Page) label(i int32, open bool) string {
	if p.Anomaly != nil {
		if k := slices.Index(p.Anomaly.Ops, i); k >= 0 {
			return display.Clean(p.Anomaly.Labels[k])
		}
	}
	return label(&p.History.Operations[i], open, false)
}

// partName returns the name of the failing part in headings.
func (p *Page) partName() string {
	if p.Anomaly == nil {
		return "failing part"
	}
	return display.Clean(p.Anomaly.Name)
}

// anomalyNote says how much of the history the anomaly is.
func (p *Page) anomalyNote() string {
	return fmt.Sprintf("The %s is %s of the history's %s. The bars show only the reads and writes that form it. "+
		"No other operation can have restored a value between them.",
		p.partName(), display.Plural(len(p.Witness), "operation"), display.Group(len(p.History.Operations)))
}
