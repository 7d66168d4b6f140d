package follow

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Options adjust a Checker. The zero Options are good defaults.
type Options struct {
	// Name is the name of the input, for messages.
	Name string
	// Window is the number of events of one object that may wait for an
	// operation to complete. When there are more, the outcome of the operation
	// counts as unknown, even if it completes later: this may hide a violation,
	// but never reports a wrong one. 0 means 10,000.
	Window int
	// Configurations bounds the search of each object. When more are needed,
	// violations may be missed, and in the end they cannot be proven any more;
	// the status says so. 0 means 16,384. Time and memory for a hard history
	// are proportional to it.
	Configurations int
	// Recent is the number of the latest operations of each object that are
	// kept to be shown with a violation. 0 means 200.
	Recent int
	// Batch is the number of events of an object that are checked at once. Fewer
	// are checked only by Flush and Close. More take less time for each event
	// and find violations later. 0 means 256.
	Batch int
	// Infer is the number of events, from the beginning, from which the initial
	// state may be inferred. This is done if the model supports it and there is
	// a violation in these events; linearizability.Check obeys the same rule for the
	// whole history. The events are kept until there are more. 0 means 10,000;
	// a negative number means that nothing is inferred.
	//
	// Other readings of the history are checked to its end. A reading is undecided
	// if a result after these events changes what it makes of earlier operations.
	Infer int
	// Presumed, if not nil, is the same model with the initial value that is usual for
	// the source of the history. The check begins with it. If only another value,
	// except nil, explains the first events, the outcome is undecided.
	Presumed model.Model
	// StartsEmpty is like history.History.StartsEmpty.
	StartsEmpty bool
	// Readings settles how ambiguous operations are read.
	Readings history.Readings
}

// withDefaults checks the options and fills in the defaults. The error lists
// everything that is wrong.
func (o Options) withDefaults() (Options, error) {
	var wrong []error
	fill := func(name string, value *int, standard int) {
		if *value < 0 {
			wrong = append(wrong, fmt.Errorf("%s is 0 or more, got %d", name, *value))
		}
		if *value == 0 {
			*value = standard
		}
	}
	fill("Window", &o.Window, 10_000)
	fill("Configurations", &o.Configurations, 1<<14)
	fill("Recent", &o.Recent, 200)
	fill("Batch", &o.Batch, 256)
	if o.Infer == 0 {
		o.Infer = 10_000
	}
	if err := errors.Join(wrong...); err != nil {
		return o, fmt.Errorf("follow: %w", err)
	}
	return o, nil
}
