package rsm

import "io"

// Applier applies commands.
type Applier interface {
	// Apply applies a command and returns its result. index is the index of its
	// entry in the log.
	Apply(index uint64, command string) string
}

// StateMachine is an application that is replicated by a log. It must be
// deterministic: its state and its results may depend only on the commands that
// were applied, their order and their indexes. So it must not read clocks, draw
// random numbers or depend on the iteration order of a map. If it needs a time
// or a random number, the command must contain it.
type StateMachine interface {
	Applier
	// Snapshot returns the current state. The result is written later, once,
	// while further commands are applied. So it must be a copy, or a view that
	// later commands do not change. For small states a strings.Reader or
	// bytes.Reader is enough. Equal states should be written as equal bytes.
	//
	// If the result is an io.Closer, Close is called exactly once: after WriteTo,
	// or instead of it. Release a view there, such as a read transaction.
	Snapshot() io.WriterTo
	// Restore replaces the state with one that a result of Snapshot has
	// written. It must read r to its end, and must not accept a part of it as a
	// state: an error of r means that the rest is damaged or lost. After an
	// error the state does not matter.
	Restore(r io.Reader) error
}

// Named is a StateMachine that names its application. A host stores the name,
// and refuses the data of another application.
type Named interface {
	// ApplicationName returns a short name, the same in all versions.
	ApplicationName() string
}

// Recognizer is a Named application that can tell its commands from those of
// others. A host uses it for a data directory that has no name yet.
type Recognizer interface {
	Named
	// Recognizes reports whether a command is well-formed. It changes nothing.
	Recognizes(command string) bool
}
