package snapshot

// MaxPostponement is the factor by which the log may outgrow its usual size
// while snapshots are postponed.
const MaxPostponement = 4

// transfers postpones the next snapshot while a follower receives the current
// one. A new snapshot would restart the transfer, possibly forever.
type transfers struct {
	// grown is how far the log had grown when a transfer was last seen.
	grown int64
}

// due reports whether to take a snapshot, now that the log has grown by grown
// bytes since the last one. usual is the growth at which it would without
// transfers, and early means that it would now, although the log is shorter.
func (t *transfers) due(grown, usual int64, early, sending bool) bool {
	if sending {
		t.grown = grown
	}
	if grown < usual && !early {
		return false
	}
	// After a transfer the log may grow as much again, because the follower still
	// needs the entries after the snapshot.
	catchingUp := grown < 2*t.grown
	if catchingUp && grown/MaxPostponement < usual {
		return false
	}
	t.grown = 0
	return true
}
