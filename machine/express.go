package machine

// Express is a small message that a host may send out of order. Heartbeats are:
// behind a large entry they would come too late, and cause an election.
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
