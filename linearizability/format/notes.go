package format

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

const anonymousNote = "the input names no clients, so each operation counts as a process of its own"

// note adds a note, unless it is empty or present.
func (info *Info) note(text string) {
	if text != "" && !slices.Contains(strings.Split(info.Notes, "\n"), text) {
		info.Notes = strings.TrimPrefix(info.Notes+"\n"+text, "\n")
	}
}

// share makes the notes of a reader assumptions of its history, and the reverse,
// so that neither list can lack an entry.
func (info *Info) share(h *history.History) {
	own := h.Assumptions
	h.Assumptions = append(info.assumptions(), own...)
	for _, a := range own {
		info.note(a.String())
	}
}

// assumptions returns the notes so far as assumptions.
func (info *Info) assumptions() []history.Assumption {
	var all []history.Assumption
	for note := range strings.SplitSeq(info.Notes, "\n") {
		if note != "" {
			all = append(all, history.Assumption{Text: note})
		}
	}
	return all
}
