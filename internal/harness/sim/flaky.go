package sim

// flakySetting makes one kind of operation fail often, for as long as faults begin. A
// node survives these errors, so what it leaks on their paths is there at the end.
var flakySetting = Choice("flaky", "none none none none snapshots connections")

func (p *Process) flaky(what string) bool {
	return p.employed && !p.world.healing && p.world.Settings[flakySetting.Name] == what
}

// fuse counts the operations until one fails. The zero value never blows.
type fuse int

// newFuse returns the fuse of a new snapshot or connection. Half of them blow, within
// at most so many operations.
func (p *Process) newFuse(what string, most int) fuse {
	if !p.flaky(what) || p.Rand().IntN(2) == 0 {
		return 0
	}
	return fuse(1 + p.Rand().IntN(1+p.Rand().IntN(most)))
}

// blows counts an operation, and reports whether it fails.
func (f *fuse) blows(w *World) bool {
	if *f == 0 || w.healing {
		return false
	}
	*f--
	return *f == 0
}
