package machine

// Output lists the effects of a step, all of which the host must execute.
// Effects with the same After are executed in the order of the lists.
type Output struct {
	// Action is the rule that fired, or "" if the input was refused.
	Action Action
	// Records are the batch to write, numbered Seq. Without records there is no
	// batch.
	Records []Record
	Seq     Seq
	Sends   []Send
	Replies []Reply
	Applies []Apply
	Timers  []TimerChange
}

type (
	// Send is a message to a node, which may be the sender itself.
	Send struct {
		To      NodeID
		Message Message
		After   Seq
	}
	// Reply is the response to a request.
	Reply struct {
		ID     RequestID
		Result Result
		After  Seq
	}
	// Apply is a command to the application on this node.
	Apply struct {
		Command Command
		After   Seq
	}
	// TimerChange sets a timer, which restarts it if it is pending, or stops
	// it.
	TimerChange struct {
		Timer Timer
		Stop  bool
	}
)

// Reset empties o but keeps its slices for the next step. The host must first
// copy any effects that it has not executed yet.
func (o *Output) Reset() {
	clear(o.Records)
	clear(o.Sends)
	clear(o.Replies)
	clear(o.Applies)
	clear(o.Timers)
	o.Action, o.Seq = "", 0
	o.Records, o.Sends, o.Replies = o.Records[:0], o.Sends[:0], o.Replies[:0]
	o.Applies, o.Timers = o.Applies[:0], o.Timers[:0]
}

// Persist writes records as batch seq. A step writes at most one batch.
func (o *Output) Persist(seq Seq, records ...Record) {
	if len(o.Records) > 0 {
		panic("machine: a step writes two batches")
	}
	o.Seq = seq
	o.Records = append(o.Records, records...)
}

// Send sends m to a node once the batch after is durable.
func (o *Output) Send(to NodeID, m Message, after Seq) {
	o.Sends = append(o.Sends, Send{to, m, after})
}

// Reply responds to a request once batch after is durable.
func (o *Output) Reply(id RequestID, r Result, after Seq) {
	o.Replies = append(o.Replies, Reply{id, r, after})
}

// Apply passes c to the application once batch after is durable.
func (o *Output) Apply(c Command, after Seq) {
	o.Applies = append(o.Applies, Apply{c, after})
}

// SetTimer sets a timer, and restarts it if it is pending.
func (o *Output) SetTimer(t Timer) { o.Timers = append(o.Timers, TimerChange{Timer: t}) }

// StopTimer stops a timer. The timer need not be pending.
func (o *Output) StopTimer(t Timer) { o.Timers = append(o.Timers, TimerChange{Timer: t, Stop: true}) }

// Empty reports whether o has no effects and no action.
func (o *Output) Empty() bool {
	return o.Action == "" && len(o.Records) == 0 && len(o.Sends) == 0 &&
		len(o.Replies) == 0 && len(o.Applies) == 0 && len(o.Timers) == 0
}
