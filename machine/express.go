package machine

// Express is a small message, such as a heartbeat, that a host may deliver out
// of order. A heartbeat queued behind a large entry could otherwise cause an
// election.
type Express interface {
	Message
	// Express returns the message that may overtake. If replaces is false, that
	// is only a part of this message, which is then sent in order too. Receiving
	// the part must have no effect that receiving this message would not have.
	Express() (m Message, replaces bool)
}

// Bulk is a message with log entries. A host may drop it while its application
// is far behind. The sender must then repeat it, or send a snapshot.
type Bulk interface {
	Message
	// Bulk only marks the type.
	Bulk()
}

// Paced is a machine that identifies messages that are not worth their cost.
// The host only delays or drops them, as a network may, so pacing is not part
// of the machine's state or spec.
type Paced interface {
	Machine
	// Pacer returns the pacer of this machine. A host calls it once.
	Pacer() Pacer
}

// Pacer sees all messages of a machine, between its steps. It assumes that
// messages to one node arrive in order, unless they are Express.
type Pacer interface {
	// Sending reports whether a message is spare: the machine can probably do
	// without the response, and the next spare message makes this one obsolete.
	Sending(to NodeID, m Message) (spare bool)
	// Receiving reports whether a message is so old that it would mislead the
	// machine into needless work.
	Receiving(from NodeID, m Message) (stale bool)
}

// Dropper is a Pacer that also identifies messages that need not be sent.
type Dropper interface {
	// Redundant reports whether a message tells its receiver nothing new unless
	// an earlier one was lost. It is called before Sending. The machine must
	// repeat the message in time, and some repetitions must not be redundant.
	Redundant(to NodeID, m Message) bool
}
