package specdiagram

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
)

// The names of the fields that hold a message's sender and receiver.
var (
	senderFields   = []string{"from", "src", "source", "sender", "msource"}
	receiverFields = []string{"to", "dst", "dest", "destination", "receiver", "mdest"}
)

const (
	maxLanes = 16
	// maxCopies limits the arrows for the copies of a message that one step adds
	// to a bag or removes from it.
	maxCopies = 16
	// maxProbes limits how often the next-state relation is evaluated to find
	// the messages that steps read.
	maxProbes = 5000
)

// layout is the nodes and messages of a trace.
type layout struct {
	program *eval.Program
	trace   []check.Step
	// nodes are TLA+ values as text, and lanes their names on the page.
	nodes, lanes []string
	// perNode and networks are indexes of variables.
	perNode, networks []int
	messages          diagram.Messages
	evaluator         *eval.Evaluator
	probes            int
}

type message struct {
	value          datum.Datum
	text, from, to string
	copies         int64
}

// messagesOf returns the messages in a set or bag, and whether v is a set or a
// bag. It skips the elements without a sender and a receiver.
func messagesOf(v datum.Datum) (all []message, ok bool) {
	elements := keys(v)
	if v.IsSet() && datum.IsFinite(v) && !datum.IsLarge(v) {
		elements = datum.Elements(v)
	} else if !v.IsFunction() {
		return nil, false
	}
	for i, e := range elements {
		m := message{value: e, from: field(e, senderFields), to: field(e, receiverFields), copies: 1}
		if v.IsFunction() {
			if !datum.At(v, i).IsInt() {
				return nil, false
			}
			m.copies = datum.At(v, i).Int()
		}
		if m.from != "" && m.to != "" {
			m.text = e.String()
			all = append(all, m)
		}
	}
	return all, true
}

// field returns the first of these fields that has a scalar value, or "".
func field(record datum.Datum, names []string) string {
	for i, key := range keys(record) {
		if key.IsString() && slices.Contains(names, key.Text()) && isScalar(datum.At(record, i)) {
			return datum.At(record, i).String()
		}
	}
	return ""
}

func isScalar(v datum.Datum) bool { return !v.IsSet() && !v.IsFunction() }

// domain returns the domain of variable v, if it is the same set of scalars in
// all states.
func domain(trace []check.Step, v int) (nodes []string) {
	for i, s := range trace {
		var names []string
		for _, key := range keys(s.State[v]) {
			if !isScalar(key) {
				return nil
			}
			names = append(names, key.String())
		}
		if i > 0 && !slices.Equal(names, nodes) {
			return nil
		}
		nodes = names
	}
	return nodes
}

func infer(p *eval.Program, trace []check.Step) *layout {
	l := &layout{program: p, trace: trace, evaluator: p.Evaluator(eval.Host{})}
	var ends []string
	domains := make([][]string, len(p.Variables))
	for v := range p.Variables {
		var found []string
		network := true
		for _, s := range trace {
			all, ok := messagesOf(s.State[v])
			network = network && ok
			for _, m := range all {
				found = append(found, m.from, m.to)
			}
		}
		if network && len(found) > 0 {
			l.networks, ends = append(l.networks, v), append(ends, found...)
		} else {
			domains[v] = domain(trace, v)
		}
	}
	// The nodes are the domain that most variables share. Without messages to
	// confirm it, a single function could be any array or record.
	for v, nodes := range domains {
		var shared []int
		for other := range domains {
			if len(nodes) > 0 && slices.Equal(nodes, domains[other]) {
				shared = append(shared, other)
			}
		}
		confirmed := slices.ContainsFunc(nodes, func(n string) bool { return slices.Contains(ends, n) })
		plausible := len(ends) == 0 && len(nodes) > 1 && (len(shared) > 1 || keys(trace[0].State[v])[0].Kind() == datum.KindModel)
		if (confirmed || plausible) && len(shared) > len(l.perNode) {
			l.nodes, l.perNode = nodes, shared
		}
	}
	for _, n := range ends {
		if !slices.Contains(l.nodes, n) {
			l.nodes = append(l.nodes, n)
		}
	}
	if len(l.nodes) > maxLanes {
		l.nodes, l.perNode, l.networks = nil, nil, nil
	}
	for _, n := range l.nodes {
		l.lanes = append(l.lanes, "["+n+"]")
	}
	return l
}

// connect adds the arrows that begin and end at step i. It takes the lanes
// whose variables change, and adds the senders.
func (l *layout) connect(i int, active []int) []int {
	before, after := map[int][]message{}, map[int][]message{}
	copies := func(all []message, m message) int64 {
		if at := slices.IndexFunc(all, func(other message) bool { return other.text == m.text }); at >= 0 {
			return all[at].copies
		}
		return 0
	}
	for _, v := range l.networks {
		if after[v], _ = messagesOf(l.trace[i].State[v]); i > 0 {
			before[v], _ = messagesOf(l.trace[i-1].State[v])
		}
		for _, m := range after[v] {
			// A further copy in a bag may come from the network, not the sender.
			if had := copies(before[v], m); m.copies > had {
				from := slices.Index(l.nodes, m.from)
				for range min(m.copies-had, maxCopies) {
					l.messages.Send(fmt.Sprint(v, m.text), i, from, slices.Index(l.nodes, m.to), m.text)
				}
				if had == 0 && !slices.Contains(active, from) {
					active = append(active, from)
				}
			}
		}
	}
	for _, v := range l.networks {
		for _, m := range before[v] {
			key, acts := fmt.Sprint(v, m.text), slices.Contains(active, slices.Index(l.nodes, m.to))
			removed, fate := m.copies-copies(after[v], m), diagram.Delivered
			if removed > 0 && !acts {
				fate = l.removal(i)
			} else if removed <= 0 && acts && l.needs(i, v, m) {
				removed = 1
			}
			for range min(removed, maxCopies) {
				l.messages.End(key, i, fate)
			}
		}
	}
	return active
}

// removal returns the fate of a message that step i removes without an effect
// on the receiver's lane. A variable outside the lanes may be the receiver's.
func (l *layout) removal(i int) diagram.Fate {
	for v, after := range l.trace[i].State {
		if !slices.Contains(l.perNode, v) && !slices.Contains(l.networks, v) && !datum.Identical(l.trace[i-1].State[v], after) {
			return diagram.Removed
		}
	}
	return diagram.Lost
}

// needs reports whether step i would be impossible without a message that stays
// in the set v. That is how a spec that never removes messages receives one.
func (l *layout) needs(i, v int, m message) bool {
	s, t := slices.Clone(l.trace[i-1].State), l.trace[i].State
	if !s[v].IsSet() || !t[v].IsSet() {
		return false
	}
	if l.probes++; l.probes > maxProbes {
		return false
	}
	reaches := func() (found, ok bool) {
		err := l.evaluator.Next(s, func(_ int, u eval.State) bool {
			if u = slices.Clone(u); u[v].IsSet() {
				u[v] = datum.Include(u[v], m.value)
			}
			found = found || slices.EqualFunc(u, t, datum.Identical)
			return !found
		})
		return found, err == nil
	}
	with, _ := reaches()
	s[v] = datum.Exclude(s[v], m.value)
	without, ok := reaches()
	return with && ok && !without
}

// notes says what was inferred.
func (l *layout) notes() (notes []string) {
	names := func(variables []int) string {
		var all []string
		for _, v := range variables {
			all = append(all, l.program.Variables[v])
		}
		return strings.Join(all, ", ")
	}
	if len(l.perNode) > 0 {
		notes = append(notes, "The lanes are inferred from the domain of: "+names(l.perNode)+".")
	}
	if len(l.networks) > 0 {
		notes = append(notes, "The arrows are inferred from: "+names(l.networks)+". An arrow ends at a step of the receiver that removes the message "+
			"or is impossible without it. A message that is removed without an effect on the receiver is drawn as lost.")
	}
	if slices.ContainsFunc(l.messages.Arrows, func(a diagram.Arrow) bool { return a.Fate == diagram.Removed }) {
		notes = append(notes, "If such a step changes a variable that belongs to no lane, the message may have been received instead.")
	}
	if l.probes > maxProbes {
		notes = append(notes, fmt.Sprintf("The search for deliveries stopped after %d tests, so later ones may be missing.", maxProbes))
	}
	return notes
}
