package diagram

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/terminal"
)

// The limits of a page.
const (
	MaxSteps = 2000
	MaxBytes = 16 << 20 // of the steps and arrows, as JSON
	MaxLines = 200      // of one state, or of the effects of one step
	MaxText  = 1000     // bytes of one line
)

// last returns d with only its last n steps. The first row has the state before
// them, and the tails of the arrows that began earlier.
func (d *Diagram) last(n int) *Diagram {
	cut := len(d.Steps) - 1 - n
	if cut <= 0 {
		return d
	}
	first := Step{Label: d.Steps[cut].Label, Lane: NoLane, Action: "Earlier steps", Detail: "not shown"}
	for _, s := range d.Steps[:cut+1] {
		first.States = Merge(first.States, s.States)
	}
	short := *d
	short.Steps, short.Arrows = append([]Step{first}, d.Steps[cut+1:]...), nil
	short.Notes = append(slices.Clip(d.Notes), fmt.Sprintf("Only the last %d of %d steps are shown.", n, len(d.Steps)-1))
	if short.Loop = max(d.Loop-cut, min(d.Loop, 1)); d.Loop > 0 && d.Loop <= cut {
		short.Notes = append(short.Notes, "The loop begins before the first step that is shown.")
	}
	for _, a := range d.Arrows {
		if a.Sent > cut || a.Ended > cut {
			a.Sent, a.Ended = max(a.Sent-cut, 0), max(a.Ended-cut, 0)
			short.Arrows = append(short.Arrows, a)
		}
	}
	return &short
}

// Merge updates states with newer ones, and returns the result.
func Merge(states, newer []State) []State {
	for _, s := range newer {
		if i := slices.IndexFunc(states, func(old State) bool { return old.Name == s.Name }); i >= 0 {
			states[i] = s
		} else {
			states = append(states, s)
		}
	}
	return states
}

// printable returns a copy of d in which all text has passed through text.
func (d *Diagram) printable() *Diagram {
	p := *d
	p.Title, p.Reason, p.Ending, p.Command = text(d.Title), text(d.Reason), text(d.Ending), escape(d.Command)
	p.Excerpt = strings.Join(lines(strings.Split(d.Excerpt, "\n")), "\n")
	p.Lanes, p.Notes = each(d.Lanes, text), lines(d.Notes)
	p.Facts = each(d.Facts, func(f Fact) Fact { return Fact{text(f.Name), text(f.Value)} })
	p.Arrows = each(d.Arrows, func(a Arrow) Arrow { a.Label = text(a.Label); return a })
	p.Steps = each(d.Steps, func(s Step) Step {
		s.Action, s.Detail, s.Effects = text(s.Action), text(s.Detail), lines(s.Effects)
		s.States = each(s.States, func(s State) State { return State{text(s.Name), lines(s.Lines)} })
		return s
	})
	if d.Menu != nil {
		// Only the groups have text from a user's system.
		menu := *d.Menu
		menu.Groups = each(menu.Groups, func(g Group) Group {
			return Group{text(g.Name), each(g.Choices, func(c Choice) Choice { return Choice{text(c.Action), text(c.Detail), c.Link} })}
		})
		p.Menu = &menu
	}
	return &p
}

func each[T any](all []T, f func(T) T) []T {
	mapped := make([]T, len(all))
	for i, x := range all {
		mapped[i] = f(x)
	}
	return mapped
}

// lines is like text for a list of lines.
func lines(all []string) []string {
	if len(all) <= MaxLines {
		return each(all, text)
	}
	rest := all[MaxLines:]
	return append(each(all[:MaxLines], text), omitted(len(rest), "lines", strings.Join(rest, "\n")))
}

// text limits the length of s, and makes control characters visible.
func text(s string) string {
	if len(s) <= MaxText {
		return escape(s)
	}
	kept := strings.ToValidUTF8(s[:MaxText], "")
	return escape(kept) + omitted(len(s)-len(kept), "bytes", s)
}

// omitted stands for text that is cut. The checksum keeps different texts
// different, so that a change in the omitted part is still highlighted.
func omitted(n int, unit, content string) string {
	return fmt.Sprintf("… (%d more %s, checksum %08x)", n, unit, crc32.ChecksumIEEE([]byte(content)))
}

func escape(s string) string {
	var b strings.Builder
	w := terminal.NewWriter(&b)
	_, _ = w.Write([]byte(s)) // a Builder returns no errors
	_ = w.Flush()
	return b.String()
}
