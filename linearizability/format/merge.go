package format

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
)

// OpenAll reads several files as one history, ordered by time. The files must
// have times from one clock. A client that occurs in several files is one
// client, and calls without a client belong to a client named after their file.
// Line numbers get the number of their file as a prefix; see [Info.Notes].
// With one path, OpenAll is the same as [Open].
//
// Files of events can be merged too, if the events have times. All files must
// have the same kind of time, such as dates with a zone.
func OpenAll(ctx context.Context, paths []string, opts Options) (*history.History, Info, error) {
	switch {
	case len(paths) == 0:
		return nil, Info{}, errors.New("no files to read")
	case len(paths) == 1:
		return Open(ctx, paths[0], opts)
	case opts.Order == OrderFile:
		return nil, Info{}, errors.New("--order file does not apply to several files, which are merged by time")
	}
	opts.Order, opts.clients, opts.used = OrderTime, &clients{}, usedLines{}
	opts.Mapping.applySettings(&opts)
	all := &history.History{Name: strings.Join(paths, " + ")}
	var total Info
	var ends []int
	var clock, clockOf string // the kind of times, and a file that has it
	tables := false
	var seen []os.FileInfo
	step := int64(10) // a power of ten that is greater than all line numbers
	for _, path := range paths {
		stat, err := os.Stat(path)
		switch {
		case err != nil:
			return nil, total, err
		case stat.IsDir() || slices.ContainsFunc(seen, func(s os.FileInfo) bool { return os.SameFile(s, stat) }):
			return nil, total, fail(path, 0, "expected different files to merge, not a directory or the same file twice")
		}
		seen = append(seen, stat)
		h, info, err := readPart(ctx, path, &opts)
		if err != nil {
			return nil, info, err
		}
		switch tables = tables || info.Format == CallsCSV || info.Format == CallsLog; {
		case len(h.Operations) == 0:
			total.note(fmt.Sprintf("%q has no operations", path))
		case clock != "" && opts.clock != clock:
			return nil, total, fail(path, 0, fmt.Sprintf("the times are %s, but those of %q are %s: expected one clock for all files; --time-format s sets the unit of numbers", opts.clock, clockOf, clock))
		default:
			clock, clockOf = opts.clock, path
		}
		for i := range h.Operations {
			for step <= int64(max(h.Operations[i].CallLine, h.Operations[i].ReturnLine)) {
				step *= 10
			}
		}
		all.Operations, all.Ignored = append(all.Operations, h.Operations...), all.Ignored+h.Ignored
		for _, a := range h.Assumptions {
			all.Assume(0, "%s of %q", a, path)
		}
		all.OneValue = all.OneValue || h.OneValue && len(h.Operations) > 0
		ends = append(ends, len(all.Operations))
		total.Format, total.Model = cmp.Or(total.Format, info.Format), cmp.Or(total.Model, info.Model)
		total.Events, total.Bytes, total.Anonymous = total.Events+info.Events, total.Bytes+info.Bytes, total.Anonymous || info.Anonymous
		for note := range strings.SplitSeq(info.Notes, "\n") {
			total.note(note)
		}
	}
	if tables && !opts.text && appendsText(all.Operations) {
		opts.text = true
		return OpenAll(ctx, paths, opts)
	}
	total.note(gapNote(all.Operations, ends, paths))
	if step*int64(len(paths)+1) > math.MaxInt32 {
		return nil, total, errors.New("too many lines to merge: concatenate the files and use --order time")
	}
	file := 0
	for i := range all.Operations {
		for i == ends[file] {
			file++
		}
		op := &all.Operations[i]
		if op.CallLine += int32(step) * int32(file+1); op.ReturnLine > 0 {
			op.ReturnLine += int32(step) * int32(file+1)
		}
	}
	lines := fmt.Sprintf("line %d is line 1 of %q, line %d is line 1 of %q, and so on", step+1, paths[0], 2*step+1, paths[1])
	total.note(fmt.Sprintf("merged %d files by time; %s", len(paths), lines))
	if _, err := limited(all, sortByTime(all, &total, &opts), &opts); err != nil {
		return nil, total, fmt.Errorf("%w (%s)", err, lines)
	}
	finish(all, &total, &opts)
	return all, total, nil
}

// readPart reads one of several files.
func readPart(ctx context.Context, path string, opts *Options) (*history.History, Info, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, Info{}, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	opts.file = path
	h, info, _, err := read(ctx, file, path, opts)
	if err == nil {
		err = requireTimes(h)
	}
	return h, info, err
}

// sortByTime sets Call and Return from CallTime and ReturnTime, and sorts the
// operations.
//
// Operations that meet at one time are concurrent, but a client that starts a
// call at the time at which its previous call ended has ordered the two.
// Positions can express this for one client per time: its events come after the
// calls and before the returns of the other clients. A mapping may say that all
// such calls are ordered.
func sortByTime(h *history.History, info *Info, opts *Options) error {
	if err := cmp.Or(requireTimes(h), requireKeys(h), requireOneSpelling(h)); err != nil {
		return err
	}
	ops := h.Operations
	unsorted, latest := map[int64]bool{}, map[int64]int64{} // by client
	for i := range ops {
		if before, some := latest[ops[i].Process]; some && ops[i].CallTime < before {
			unsorted[ops[i].Process] = true
		}
		latest[ops[i].Process] = ops[i].CallTime
	}
	end := func(op *history.Operation) int64 {
		if op.Status == history.Info {
			return history.Never
		}
		return op.ReturnTime
	}
	slices.SortStableFunc(ops, func(a, b history.Operation) int {
		return cmp.Or(cmp.Compare(a.CallTime, b.CallTime), cmp.Compare(end(&a), end(&b)))
	})
	ordered, ties := separate(ops, concurrentClients(ops, unsorted), info, opts.clients)
	ordersTies := opts.Mapping.setting(tiesSetting) != ""
	if ties > 0 && !ordersTies {
		info.note(fmt.Sprintf("the times are too coarse to order %s after the client's previous call; treating them as concurrent can hide a violation", display.Plural(ties, "call")))
	}
	// A time that was cut off must not order two calls, once a duration is added to it.
	slack := opts.resolution
	if ordersTies {
		slack = 0
	}
	if slack > 0 {
		ordered = nil
		info.note(fmt.Sprintf("the times are exact to %v, so a call may have ended that much later than its duration says", time.Duration(slack)))
	}
	type event struct {
		time  int64
		phase int8
		id    int // twice the operation, plus 1 for its return
	}
	events := make([]event, 0, 2*len(ops))
	for i := range ops {
		returned := end(&ops[i])
		if ops[i].Hint != history.NoHint { // in another reading, the outcome is known
			returned = max(ops[i].CallTime, ops[i].ReturnTime)
		}
		returned = min(returned, history.Never-slack) + slack
		for isReturn, at := range []int64{ops[i].CallTime, returned} {
			e := event{at, int8(2 * isReturn), 2*i + isReturn}
			if p, some := ordered[at]; some && p == ops[i].Process {
				e.phase = 1
			}
			if ordersTies && ops[i].CallTime < returned { // calls that take no time lie between
				e.phase = [...]int8{3, -1}[isReturn]
			}
			events = append(events, e)
		}
	}
	slices.SortFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.phase, b.phase), cmp.Compare(a.id, b.id))
	})
	for position, e := range events {
		if op := &ops[e.id/2]; e.id%2 == 0 {
			op.Call, op.Return = int64(position), history.Never
		} else if op.Status != history.Info {
			op.Return = int64(position)
		} else if op.Hint != history.NoHint {
			op.Span = int32(int64(position) - op.Call)
		}
	}
	slices.SortFunc(ops, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	return nil
}

// concurrentClients returns the clients whose calls are not known to run one at
// a time: two of them overlap, or two take no time at the same time and the
// input does not list the client's calls in order.
func concurrentClients(ops []history.Operation, unsorted map[int64]bool) map[int64]bool {
	concurrent, previous := map[int64]bool{}, map[int64]*history.Operation{}
	for i := range ops {
		op := &ops[i]
		if p := previous[op.Process]; p != nil && (op.CallTime < p.ReturnTime || unsorted[op.Process] && op.Status != history.Info && op.ReturnTime == p.CallTime) {
			concurrent[op.Process] = true
		}
		if op.Status != history.Info {
			previous[op.Process] = op
		}
	}
	return concurrent
}

// separate gives a client additional processes where its operations overlap or
// follow one of unknown outcome. It returns, for each time at which an operation
// of a process ends and its next one starts, the first such process, and the
// number of calls of other processes at these times.
func separate(ops []history.Operation, concurrent map[int64]bool, info *Info, c *clients) (ordered map[int64]int64, ties int) {
	type lane struct{ process, free int64 }
	lanes, ordered := map[int64][]lane{}, map[int64]int64{}
	overlaps := 0
	for i := range ops {
		op := &ops[i]
		if info.Anonymous {
			op.Process = int64(i)
			continue
		}
		client := op.Process
		own, known := lanes[client]
		at := slices.IndexFunc(own, func(l lane) bool { return l.free < op.CallTime || l.free == op.CallTime && !concurrent[client] })
		switch {
		case !known:
			own, at = []lane{{process: client}}, 0
		case at < 0:
			overlaps += min(len(own), 1)
			own, at = append(own, lane{process: c.another(client)}), len(own)
		case own[at].free == op.CallTime:
			if p, some := ordered[op.CallTime]; !some {
				ordered[op.CallTime] = own[at].process
			} else if p != own[at].process {
				ties++
			}
		}
		op.Process, own[at].free = own[at].process, op.ReturnTime
		if op.Status == history.Info {
			own = slices.Delete(own, at, at+1)
		}
		lanes[client] = own
	}
	if overlaps > 0 {
		info.note("calls of one client overlap, so they count as calls of different processes")
	}
	return ordered, ties
}
