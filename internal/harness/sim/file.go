package sim

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// maxPlanBytes bounds the file of a plan.
const maxPlanBytes = 8 << 20

// Showing returns the plan with the trace of the run that has shown a violation.
func (p Plan) Showing(v *Violation) Plan {
	p.Trace = ""
	if !v.Escaped() { // such a run has no end
		p.Trace = fmt.Sprintf("%016x", v.trace)
	}
	return p
}

// Diverges returns an error unless r is the run for which the plan was saved.
func (p Plan) Diverges(r *Result) error {
	switch got := fmt.Sprintf("%016x", r.Trace); p.Trace {
	case got:
		return nil
	case "":
		return errors.New("the plan has no trace_hash: if an older version has saved it, this is another run with the same settings and faults")
	default:
		return fmt.Errorf("the plan no longer replays its run: the trace was %s, and is %s. "+
			"The plan, the code or the version of Go has changed, so a pass does not show that the bug is fixed", p.Trace, got)
	}
}

// Save writes a plan as JSON.
func (p Plan) Save(name string) error {
	text, _ := json.MarshalIndent(p, "", "  ") // it has only strings and numbers
	return os.WriteFile(name, append(text, '\n'), 0o666)
}

// Load reads what Save has written, and returns the plan's system among systems.
func Load(name string, systems ...*System) (_ *System, p Plan, err error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, p, err
	}
	text, err := io.ReadAll(io.LimitReader(f, maxPlanBytes+1))
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, p, err
	}
	if len(text) > maxPlanBytes {
		return nil, p, fmt.Errorf("%s is not a saved plan: it has more than %d bytes", name, maxPlanBytes)
	}
	decoder := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff"))))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&p); err != nil {
		return nil, p, fmt.Errorf("%s is not a saved plan: %w", name, err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, p, fmt.Errorf("%s is not a saved plan: there is more after its end", name)
	}
	system, err := Find(systems, p.System)
	if err == nil {
		err = system.Check(p)
	}
	if err != nil {
		return nil, p, fmt.Errorf("%s: %w", name, err)
	}
	return system, p, nil
}
