package machine

import "fmt"

// Input is an event for a machine: Receive, Fire, Request, Flush or Persisted.
// A clocked machine receives it inside an At.
type Input interface {
	fmt.Stringer
	isInput()
}

// Value dereferences in if it is a pointer to an input, and otherwise returns
// it unchanged. Step begins with
//
//	switch in := machine.Value(in).(type) {
//
// so that a host can pass pointers and reuse their memory. In that form, Value
// does not allocate.
func Value(in Input) Input {
	switch in := in.(type) {
	case *Receive:
		return *in
	case *Request:
		return *in
	case *Persisted:
		return *in
	case *Fire:
		return *in
	case *Flush:
		return *in
	}
	return in
}

// RequestID matches a reply to its request. The host chooses it, and it is
// unique among a machine's pending requests. 0 means no request.
type RequestID uint64

type (
	// Receive is the arrival of a message.
	Receive struct {
		From    NodeID
		Message Message
	}
	// Fire is the expiry of a timer, which is then no longer pending.
	Fire struct{ Timer Timer }
	// Request is a client's request to this node.
	Request struct {
		ID RequestID
		Op Op
	}
	// Flush ends a burst of inputs. The machine then sends what it has batched.
	Flush struct{}
	// Persisted reports that batch Seq and all earlier batches are durable.
	// Every batch is acknowledged, in order.
	Persisted struct{ Seq Seq }
)

func (Receive) isInput()   {}
func (Fire) isInput()      {}
func (Request) isInput()   {}
func (Flush) isInput()     {}
func (Persisted) isInput() {}

func (i Receive) String() string   { return fmt.Sprintf("receive %v from %d", i.Message, i.From) }
func (i Fire) String() string      { return fmt.Sprintf("fire %v", i.Timer) }
func (i Request) String() string   { return fmt.Sprintf("request %d: %v", i.ID, i.Op) }
func (Flush) String() string       { return "flush" }
func (i Persisted) String() string { return fmt.Sprintf("persisted %d", i.Seq) }
