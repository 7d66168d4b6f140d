package contract

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// KnownFailure is a fault of Tenet that the checks find, and that is not fixed yet.
// It fails no run. A test fails if it can no longer be found.
type KnownFailure struct {
	// Services and Scenarios are where it shows, separated by spaces. That test
	// searches the first scenario of the first service.
	Services, Scenarios string
	Promise             service.Promise
	// Summary says what a user would see.
	Summary string
	// Pattern is a regular expression that matches Failure.Error, and as few other
	// faults as possible. A dot also matches a line break.
	Pattern string
	// GoesOn says that the run need not end, so that it can find further faults.
	GoesOn bool
	// Favored are the settings with which that test searches, for a failure that is
	// rare otherwise. They do not restrict where it is recognized.
	Favored service.Settings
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

//go:embed failures.txt
var list string

// Known is the list of known failures. A fault that shows differently in several
// services has several entries with one summary.
var Known = parse(list)

func parse(text string) (all []*KnownFailure) {
	var next KnownFailure
	for line := range strings.Lines(text) {
		switch content := strings.TrimSpace(line); {
		case content == "" || line[0] == '#':
		case strings.HasPrefix(line, "        "):
			next.Pattern = content
			all = append(all, new(next))
		case line[0] == ' ':
			content, next.GoesOn = strings.CutSuffix(content, ", goes on")
			content, favored, _ := strings.Cut(content, ", most often with ")
			next.Favored = parseSettings(favored)
			next.Services, next.Scenarios, _ = strings.Cut(content, " in ")
		default:
			promise, summary, _ := strings.Cut(content, ": ")
			next = KnownFailure{Promise: service.Promise(promise), Summary: summary}
		}
	}
	return all
}

// parseSettings reads pairs NAME=VALUE that are separated by spaces.
func parseSettings(text string) service.Settings {
	settings := service.Settings{}
	for pair := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(pair, "=")
		settings[name] = value
	}
	return settings
}

// KnownFaults returns one entry for each summary, with all its services and no pattern.
func KnownFaults() (faults []*KnownFailure) {
	for _, k := range Known {
		i := slices.IndexFunc(faults, func(f *KnownFailure) bool { return f.Summary == k.Summary })
		if i < 0 {
			i, faults = len(faults), append(faults, &KnownFailure{Promise: k.Promise, Summary: k.Summary})
		}
		names := slices.Sorted(strings.FieldsSeq(faults[i].Services + " " + k.Services))
		faults[i].Services = strings.Join(slices.Compact(names), " ")
	}
	return faults
}
