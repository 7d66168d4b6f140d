package check

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// header is the part of a checkpoint whose size does not depend on the number of
// states. It is stored as JSON.
type header struct {
	// Inputs has all that must be the same for the search to go on, by
	// description.
	Inputs map[string]string

	Level                                                  int
	Initial, Generated, Distinct, Queue, Diameter, Spilled int64
	Actions                                                [][2]int64 // generated and distinct states

	// For the warnings about vacuity.
	Met, Changed []bool
	Cuts         []int64

	// Registers has the encoded values of TLCSet for each worker. It is empty if
	// no worker has any.
	Registers []registers
	// FailedAtom and AtomError are the failure of the graph, if it has one.
	FailedAtom int
	AtomError  *eval.Error
	// Doublings are those of the graph. A checkpoint without them is valid.
	Doublings doublings
}

type registers struct {
	Numbered map[int64][]byte
	Named    map[string][]byte
}

// inputs returns header.Inputs. earlier is that of a checkpoint, or nil.
func (s *search) inputs(earlier map[string]string) map[string]string {
	inputs := s.spec.Inputs(earlier)
	inputs["the option that checks for deadlock"] = fmt.Sprint(s.spec.CheckDeadlock)
	inputs["the option that checks liveness"] = fmt.Sprint(s.graph != nil)
	inputs["the seed"] = fmt.Sprint(s.o.Seed)
	return inputs
}

// header returns the header of a checkpoint. Values in it are encoded with the
// frontier's dictionary.
func (s *search) header() (_ *header, err error) {
	defer recovered(&err)
	h := &header{
		Inputs: s.inputs(nil), Level: s.level, Initial: s.initial.Load(), Generated: s.generated(), Distinct: s.distinct(),
		Queue: s.queue(), Diameter: s.diameter.Load(), Spilled: s.frontier.spilled.Load(),
	}
	for _, a := range s.actions() {
		h.Actions = append(h.Actions, [2]int64{a.Generated, a.Distinct})
	}
	s.vacuity.save(h)
	if slices.ContainsFunc(s.workers, func(w *worker) bool { return len(w.host.registers)+len(w.host.named) > 0 }) {
		for _, w := range s.workers {
			h.Registers = append(h.Registers, registers{encoded(w.host.registers, &s.frontier.parts), encoded(w.host.named, &s.frontier.parts)})
		}
	}
	if s.graph != nil {
		h.Doublings = s.graph.doublings
	}
	if s.graph != nil && s.graph.failure.Load() != nil {
		f := s.graph.failure.Load()
		if h.FailedAtom = f.atom; !errors.As(f.err, &h.AtomError) {
			h.AtomError = &eval.Error{Kind: eval.Undefined, Message: f.err.Error()}
		}
	}
	return h, nil
}

// compare returns an error if the search is not the one that wrote a header.
func (s *search) compare(h *header) error {
	inputs := s.inputs(h.Inputs)
	all := maps.Clone(inputs)
	maps.Copy(all, h.Inputs)
	maps.DeleteFunc(all, func(name, _ string) bool { return inputs[name] == h.Inputs[name] })
	var own header
	s.vacuity.save(&own)
	switch {
	case len(all) > 0:
		return fmt.Errorf("it is from another check, which differs in %s; use the same files and options, or start the check again",
			strings.Join(slices.Sorted(maps.Keys(all)), ", "))
	case len(h.Actions) != len(s.spec.Actions) || len(h.Met) != len(own.Met) || len(h.Changed) != len(own.Changed) || len(h.Cuts) != len(own.Cuts),
		h.AtomError != nil && (s.graph == nil || uint(h.FailedAtom) >= uint(len(s.graph.b.Atoms))):
		return errors.New("it is from a check with other actions, variables or formulas; start the check again")
	case len(h.Registers) > 0 && len(h.Registers) != len(s.workers):
		return fmt.Errorf("it has the TLCSet registers of %d workers, and this check has %d; use the same number of workers", len(h.Registers), len(s.workers))
	}
	return nil
}

// adopt sets the search to what a header says. The first worker gets all counts.
func (s *search) adopt(h *header, decode decoder) error {
	first := s.workers[0]
	s.level = h.Level
	s.initial.Store(h.Initial)
	s.diameter.Store(h.Diameter)
	s.frontier.spilled.Store(h.Spilled)
	first.counts.generated.Store(h.Generated)
	first.counts.distinct.Store(h.Distinct)
	first.counts.queued.Store(h.Queue)
	for i, a := range h.Actions {
		first.actions[i].Generated, first.actions[i].Distinct = a[0], a[1]
	}
	s.vacuity.restore(h)
	if s.graph != nil {
		s.graph.doublings = h.Doublings
	}
	if h.AtomError != nil {
		s.graph.failure.Store(&atomFailure{h.FailedAtom, h.AtomError})
	}
	for i, r := range h.Registers {
		host := s.workers[i].host
		if err := errors.Join(decodeInto(host.registers, r.Numbered, decode), decodeInto(host.named, r.Named, decode)); err != nil {
			return err
		}
	}
	return nil
}

func encoded[K comparable](values map[K]datum.Datum, parts *datum.Dictionary) map[K][]byte {
	all := map[K][]byte{}
	for key, v := range values {
		all[key] = parts.AppendTo(nil, v)
	}
	return all
}

func decodeInto[K comparable](values map[K]datum.Datum, from map[K][]byte, decode decoder) (err error) {
	for key, b := range from {
		if values[key], _, err = decode(b); err != nil {
			return err
		}
	}
	return nil
}

// save adds to a header what is known so far.
func (v *vacuity) save(h *header) {
	for _, all := range [][]antecedent{v.states, v.steps} {
		for i := range all {
			h.Met = append(h.Met, all[i].met.Load())
		}
	}
	for i := range v.changed {
		h.Changed = append(h.Changed, v.changed[i].Load())
	}
	for i := range v.cuts {
		h.Cuts = append(h.Cuts, v.cuts[i].Load())
	}
}

// restore undoes save for a vacuity that knows nothing yet.
func (v *vacuity) restore(h *header) {
	for i, met := range h.Met {
		switch {
		case !met:
		case i < len(v.states):
			v.states[i].met.Store(true)
			v.pendingStates.Add(-1)
		default:
			v.steps[i-len(v.states)].met.Store(true)
			v.pendingSteps.Add(-1)
		}
	}
	for i, changed := range h.Changed {
		if v.changed[i].Store(changed); changed {
			v.still.Add(-1)
		}
	}
	for i, n := range h.Cuts {
		v.cuts[i].Store(n)
	}
}
