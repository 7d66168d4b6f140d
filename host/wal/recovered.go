package wal

// recovered locates a group's records in the log.
type recovered struct {
	// begin is the first entry that counts. If that begins a summary, end is the
	// entry that ends it.
	begin, end position
	size       int64 // of its parts
	parts      []extent
	records    []extent
	// headless means that neither the first record nor a summary was found.
	headless bool
	// next is a summary whose end was not found yet.
	next *recovered
}

// extent is a sequence of frames, from the position of the first to the end of
// the last.
type extent struct{ first, end position }

// gap is how many bytes of other frames may lie within an extent. Reading them
// is cheaper than remembering more extents.
const gap = 4 << 10

func extend(list []extent, frame, end position) []extent {
	if n := len(list); n > 0 && list[n-1].end+gap >= frame && list[n-1].end.segment() == frame.segment() {
		list[n-1].end = end
		return list
	}
	return append(list, extent{frame, end})
}

// recovery collects the groups' record locations from the frames.
type recovery struct {
	groups map[uint64]*recovered
}

// frame takes a frame between two positions.
func (r *recovery) frame(entries []byte, where, end position) {
	for rest := entries; len(rest) > 0; {
		e, after, _ := nextEntry(rest)
		r.entry(e, where+frameHeader+position(len(entries)-len(rest)), where, end)
		rest = after
	}
}

func (r *recovery) entry(e entry, where, frame, end position) {
	g := r.groups[e.group]
	if g == nil && (e.kind == kindRecord || e.kind == kindBegin || e.kind == kindFirst) {
		g = &recovered{begin: where, headless: e.kind != kindFirst}
		r.groups[e.group] = g
	}
	switch e.kind {
	case kindFirst:
	case kindRecord:
		g.records = extend(g.records, frame, end)
	case kindBegin:
		g.next = &recovered{begin: where}
	case kindPart, kindEnd:
		// Parts without a beginning belong to a summary that a later one has
		// replaced, and whose first segment is gone.
		if g != nil && g.next != nil {
			g.part(e, where, frame, end)
		}
	case kindRemove:
		delete(r.groups, e.group)
	}
}

func (r *recovered) part(e entry, where, frame, end position) {
	n := r.next
	if e.kind == kindPart {
		n.parts = extend(n.parts, frame, end)
		n.size += int64(entryHeader + len(e.data))
		return
	}
	r.begin, r.end, r.size, r.parts, r.next, r.headless = n.begin, where, n.size, n.parts, nil, false
	old := 0
	for old < len(r.records) && r.records[old].end <= r.begin {
		old++
	}
	r.records = r.records[old:]
}
