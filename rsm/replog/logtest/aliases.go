package logtest

import "github.com/tenet-go/tenet/internal/check/protocols/logmodel"

// These names are defined in package logmodel, which fuzz targets can import
// without the rest of this package.

// Asked is what the clients of a Script have asked, and were told. See
// [logmodel.Asked].
type Asked = logmodel.Asked

// Telling is the set of outcomes that a client was told of one attempt. See
// [logmodel.Telling].
type Telling = logmodel.Telling

// Read is a read of a client. See [logmodel.Read].
type Read = logmodel.Read

// Script is what a few clients ask for while all schedules are searched. See
// [logmodel.Script].
type Script = logmodel.Script

// Order is the log as the applications know it. See [logmodel.Order].
type Order = logmodel.Order

// Entry is what applications are told to apply at an index. See
// [logmodel.Entry].
type Entry = logmodel.Entry

// Sequence is an immutable list to which elements are added at little cost. See
// [logmodel.Sequence].
type Sequence[E any] = logmodel.Sequence[E]

// NewAsked returns the clients before they have asked anything.
func NewAsked(s *Script) Asked {
	return logmodel.NewAsked(s)
}

// Data returns what is proposed for a command, the same in each attempt.
func Data(command int) string {
	return logmodel.Data(command)
}

// NewOrder returns the order of a cluster whose nodes are 1, 2, 3... log is
// committed at the beginning.
func NewOrder(nodes int, log ...Entry) Order {
	return logmodel.NewOrder(nodes, log...)
}

// The outcomes. See [logmodel.ToldApplied].
const (
	ToldApplied    = logmodel.ToldApplied
	ToldNotApplied = logmodel.ToldNotApplied
	ToldUnknown    = logmodel.ToldUnknown
)

// SnapshotBytes is the size of the snapshots of a Script.
const SnapshotBytes = logmodel.SnapshotBytes

// The names of the properties of what the clients of a Script are told. See
// [logmodel.AnswersAreTrue].
const (
	AnswersAreTrue = logmodel.AnswersAreTrue
	ReadSafety     = logmodel.ReadSafety
)
