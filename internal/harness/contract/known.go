package contract

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// KnownFailure is a fault of Tenet that the checks find, and that is not fixed yet.
// It fails no run. A test fails if it can no longer be found.
type KnownFailure struct {
	// Services and Scenarios are where it shows, separated by spaces. Each service
	// shows it in the first scenario.
	Services, Scenarios string
	Promise             service.Promise
	// Summary says what a user would see.
	Summary string
	// Pattern is a regular expression that matches Failure.Error, and as few other
	// faults as possible. A dot also matches a line break.
	Pattern string
	// GoesOn says that the run need not end, so that it can find further faults.
	GoesOn bool
}

// Of reports whether it is a failure of the service with that name.
func (k *KnownFailure) Of(name string) bool { return slices.Contains(strings.Fields(k.Services), name) }

// Recognize returns the known failure that f is, or nil.
func Recognize(name, scenario string, f *Failure) *KnownFailure {
	for _, k := range Known {
		if k.Of(name) && slices.Contains(strings.Fields(k.Scenarios), scenario) && regexp.MustCompile("(?s)"+k.Pattern).MatchString(f.Error()) {
			return k
		}
	}
	return nil
}

// Known is the list of known failures.
var Known []*KnownFailure
