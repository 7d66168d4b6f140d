package history

// EventType is the kind of an event: an invocation, or one of three
// completions.
type EventType uint8

// The types of events, with Jepsen's names and meanings.
const (
	EventInvoke EventType = iota
	EventOK
	EventFail
	EventInfo
)

// String returns Jepsen's name of the type.
func (t EventType) String() string { return [...]string{"invoke", "ok", "fail", "info"}[t] }

// Event is the invocation or the completion of an operation, as test systems
// log it.
type Event struct {
	Type EventType
	// Process is the client's number. It has no meaning if HasProcess is false.
	Process int64
	// HasProcess is false if the source names no process.
	HasProcess bool
	// External marks events that do not come from clients, such as those of a
	// nemesis.
	External bool
	// Client is the name of the process, if the source has a name instead of a
	// number. Package format assigns a Process to each named client.
	Client string
	// Final marks a read that was made after the system had time to converge
	// (Jepsen's :final?).
	Final bool
	// Hint is as in Operation. Only a completion has one.
	Hint Hint
	// Defined is as in Operation.
	Defined bool
	// F is the function; it may be empty in a completion.
	F string
	// Key is the independent object, if the format has a field for it.
	Key   Value
	Value Value
	// Index is the position of the event according to the source, if HasIndex
	// is true. It must not decrease.
	Index    int64
	HasIndex bool
	// Time is in nanoseconds, or NoTime.
	Time int64
	// Line is the line of the input where the event begins, from 1; 0 if unknown.
	Line int
}
