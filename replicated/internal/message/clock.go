package message

import "github.com/tenet-go/tenet/rsm"

// Clock is a reading of a node's wall clock, in milliseconds since 1970.
type Clock uint64

// AskClock is no reading. It requests one from the node that receives it.
const AskClock Clock = 0

// Notification returns the message that carries c to another node.
func (c Clock) Notification() Response {
	return Response{Outcome: rsm.Outcome{Seq: kindClock, Session: uint64(c)}}
}

// IsClock reports whether a response is a notification with a Clock.
func (r Response) IsClock() bool { return r.ID == 0 && r.Outcome.Seq == kindClock }

// Clock returns the content of a response for which IsClock holds.
func (r Response) Clock() Clock { return Clock(r.Outcome.Session) }
