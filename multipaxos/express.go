package multipaxos

import "github.com/tenet-go/tenet/machine"

// Express implements machine.Express. Ask stays in order: if it overtook
// entries, the leader would take them for lost, and send them again.
func (m Heartbeat) Express() (machine.Message, bool) {
	return Heartbeat{Ballot: m.Ballot, Round: m.Round}, !m.Ask
}

// Express implements machine.Express.
func (m HeartbeatResponse) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express.
func (m ReadRequest) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express.
func (m ReadResponse) Express() (machine.Message, bool) { return m, true }

// Bulk implements machine.Bulk.
func (Accept) Bulk() {}
