package detector

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Change is the command that notifies the application of a member's new status
// or restart. If other members declared this node dead, the node reports two
// changes about itself: dead, and then alive in a later incarnation.
type Change struct{ Member }

// Leave is the request to leave the group. The node notifies other members and
// stops participating. The response is [Gone].
type Leave struct{}

// Gone is the response to [Leave].
type Gone struct{}

func (Leave) String() string { return "leave" }
func (Gone) String() string  { return "gone" }

// AppendTo appends the canonical encoding to b.
func (Leave) AppendTo(b []byte) []byte { return b }

// AppendTo appends the canonical encoding to b.
func (Gone) AppendTo(b []byte) []byte { return b }

// The timers. Strain lengthens a timer on a node that detects its own overload.
type (
	// ProbeTimer begins the next probe.
	ProbeTimer struct{ Strain uint8 }
	// BeatTimer sends the next heartbeats. After is the time from setting the
	// timer until they are due.
	BeatTimer struct{ After time.Duration }
	// AckTimer starts an indirect probe of a member that has not responded.
	AckTimer struct{ Strain uint8 }
	// JudgeTimer checks for expired suspicions.
	JudgeTimer struct{}
	// SpreadTimer gossips updates in large groups.
	SpreadTimer struct{}
)

func (t ProbeTimer) String() string { return fmt.Sprintf("probe timer, strain %d", t.Strain) }
func (t BeatTimer) String() string  { return fmt.Sprintf("beat timer, after %v", t.After) }
func (t AckTimer) String() string   { return fmt.Sprintf("ack timer, strain %d", t.Strain) }
func (JudgeTimer) String() string   { return "judge timer" }
func (SpreadTimer) String() string  { return "spread timer" }

// The first byte of each timer.
const (
	tagProbeTimer = iota + 1
	tagAckTimer
	tagJudgeTimer
	tagSpreadTimer
	tagBeatTimer
)

// AppendTo appends the canonical encoding to b.
func (t ProbeTimer) AppendTo(b []byte) []byte { return append(b, tagProbeTimer, t.Strain) }

// AppendTo appends the canonical encoding to b.
func (t BeatTimer) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagBeatTimer), uint64(t.After))
}

// AppendTo appends the canonical encoding to b.
func (t AckTimer) AppendTo(b []byte) []byte { return append(b, tagAckTimer, t.Strain) }

// AppendTo appends the canonical encoding to b.
func (JudgeTimer) AppendTo(b []byte) []byte { return append(b, tagJudgeTimer) }

// AppendTo appends the canonical encoding to b.
func (SpreadTimer) AppendTo(b []byte) []byte { return append(b, tagSpreadTimer) }

// The actions, by their names in spec/detector/Detector.tla.
const (
	ActionRecover   machine.Action = "Recover"
	ActionPersist   machine.Action = "Persist"
	ActionProbe     machine.Action = "Probe"
	ActionAskOthers machine.Action = "AskOthers"
	ActionJudge     machine.Action = "Judge"
	ActionLeave     machine.Action = "Leave"

	ActionHandlePing machine.Action = "HandlePing"
	ActionHandleAck  machine.Action = "HandleAck"
	ActionHandleAsk  machine.Action = "HandleAsk"
	ActionHandleTell machine.Action = "HandleTell"
)

// The actions that are not in the spec: gossip in large groups, heartbeats, and
// the discovery of members.
const (
	ActionSpread     machine.Action = "Spread"
	ActionHandleMeet machine.Action = "HandleMeet"
	actionGreet      machine.Action = "Greet"
	ActionBeat       machine.Action = "Beat"
	ActionWatch      machine.Action = "Watch"
	ActionHandleBeat machine.Action = "HandleBeat"
)
