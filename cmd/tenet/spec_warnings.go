package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// maxWarnings is the number of warnings that are printed one by one. A small model
// of a large spec has dozens, which would push the verdict off the screen.
const maxWarnings = 8

var (
	neverEnabled = regexp.MustCompile(`^The action (\S+) .* is never enabled\.$`)
	vacuous      = regexp.MustCompile(`^(\S+) holds vacuously: `)
)

// writeWarnings prints the warnings of a check. Unless inFull is set, many warnings
// about unused actions and vacuous properties become two lists of names.
func writeWarnings(w io.Writer, warnings []string, inFull bool) {
	inFull = inFull || len(warnings) <= maxWarnings
	var actions, properties []string
	for _, warning := range warnings {
		action := neverEnabled.FindStringSubmatch(warning)
		property := vacuous.FindStringSubmatch(warning)
		switch {
		case !inFull && action != nil:
			actions = append(actions, action[1])
		case !inFull && property != nil:
			properties = append(properties, property[1])
		default:
			fmt.Fprintf(w, "  warning: %s\n", warning)
		}
	}
	list := func(what string, names []string) {
		if names != nil {
			fmt.Fprintln(w, wrap(what+": "+strings.Join(slices.Compact(names), ", "), "  warning: ", "    "))
		}
	}
	list("these actions are never enabled in this model", actions)
	list("these properties hold vacuously, wholly or in part", properties)
	if actions != nil || properties != nil {
		fmt.Fprintln(w, "  --coverage prints each warning with its position.")
	}
}
