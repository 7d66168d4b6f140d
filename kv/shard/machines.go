package shard

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// step gives a machine of twopc an input. The input is in the log, so whatever
// the machine writes is durable at once. Errands take the place of its timers.
// The output is valid until the next step.
func (s *State) step(m machine.Machine, in machine.Input) *machine.Output {
	s.out.Reset()
	s.stepAndReport(m, in, &s.out)
	s.persist(m, &s.out)
	return &s.out
}

// ReportTo is for Tenet's own tests. It lets the simulator watch the machines.
func (s *State) ReportTo(_ private.Key, listener tap.Listener) { s.listener = listener }

func (s *State) stepAndReport(m machine.Machine, in machine.Input, out *machine.Output) {
	if s.listener != nil {
		s.listener.Note(tap.Stepping{Machine: m, Input: in, Output: out})
	}
	m.Step(in, out)
	if s.listener != nil {
		s.listener.Note(tap.Stepped{Machine: m, Input: in, Output: out})
	}
}

// submit is step for a request.
func (s *State) submit(m machine.Machine, op machine.Op) {
	s.request = machine.Request{ID: 1, Op: op}
	s.step(m, &s.request)
}

// tell is step for a message.
func (s *State) tell(m machine.Machine, from machine.NodeID, message machine.Message) *machine.Output {
	s.received = machine.Receive{From: from, Message: message}
	return s.step(m, &s.received)
}

func (s *State) persist(m machine.Machine, out *machine.Output) {
	if len(out.Records) > 0 {
		s.persisted.Seq = out.Seq
		s.stepAndReport(m, &s.persisted, out) // it only adds timers
	}
}

// recover makes a machine of this shard from records.
func (s *State) recover(id machine.NodeID, records []machine.Record) machine.Machine {
	protocol, err := twopc.New(twopc.Config{
		Coordinators: []machine.NodeID{Coordinator(s.number)}, Participants: []machine.NodeID{participant(s.number)}, AnyParticipant: true,
	})
	if err != nil {
		panic("shard: the machines have different numbers: " + err.Error())
	}
	storage := protocol.Empty(id)
	for _, r := range records {
		if err := storage.Add(r); err != nil {
			panic("shard: a transaction is decided once: " + err.Error())
		}
	}
	if s.listener != nil {
		s.listener.Note(tap.Recovering{Records: records})
	}
	out := new(machine.Output)
	m := protocol.Recover(id, storage, out)
	s.persist(m, out)
	return m
}

// recoverCoordinator makes the coordinator of an epoch, which remembers commits.
func (s *State) recoverCoordinator(epoch uint64, decisions []Decided) {
	var records []machine.Record
	if epoch > 1 {
		records = append(records, twopc.EpochsRecord{Epoch: epoch - 1})
	}
	for _, d := range decisions {
		r := twopc.CommitRecord{Txn: d.Txn}
		for _, shard := range d.Shards {
			r.Yes = append(r.Yes, participant(shard))
		}
		records = append(records, r)
		s.eras[d.Txn] = d.Era
	}
	s.coordinator = s.recover(Coordinator(s.number), records).(*twopc.Coordinator)
}

// recoverParticipant makes a participant without branches.
func (s *State) recoverParticipant() {
	s.participant = s.recover(participant(s.number), nil).(*twopc.Participant)
}

// isPeer reports whether there may be such a shard, other than this one.
func (s *State) isPeer(shard int) bool {
	return shard != s.number && (shard < s.place.Splits.Shards() || max(shard, s.number) >= MaxShards)
}

// deliver gives a message to the machine that it is for.
func (s *State) deliver(c Deliver) Outcome {
	if !s.isPeer(c.From) {
		return Malformed
	}
	switch m := c.Message.(type) {
	case twopc.Decision:
		if m.Txn.Coordinator == Coordinator(c.From) {
			s.decide(m, c.Era)
			return Done
		}
	case twopc.Inquiry:
		if m.Txn.Coordinator == s.coordinator.ID() && m.Txn.Epoch < maxCounter {
			s.inquire(c.From, m)
			return Done
		}
	case twopc.Ack:
		s.acknowledge(c.From, m)
		return Done
	}
	return Malformed
}

// appendSends appends the messages of a machine as commands to other shards.
func (s *State) appendSends(all []Request, out *machine.Output) []Request {
	for _, send := range out.Sends {
		c := Deliver{From: s.number, Message: send.Message}
		if d, decides := send.Message.(twopc.Decision); decides {
			c.Era = s.eras[d.Txn]
		}
		all = append(all, Request{OfNode(send.To), c})
	}
	return all
}

// Errand is a recovery task: a request that moves a transaction toward
// completion if its driver has died. A node that sees the same task for a long
// time executes it, followed by the Sends of each response. This is safe at any
// time but may make attempts fail.
type Errand struct {
	Request
	// Renewals is the claim's renewal count. A task with a different count is a
	// different task.
	Renewals uint64
}

// Errands returns an inquiry for each branch, a decision for each shard that has
// not acknowledged a commit, and a Release for each claim.
func (s *State) Errands() (all []Errand) {
	if s.place == nil {
		return nil
	}
	fire := func(m machine.Machine, timer machine.Timer) {
		var out machine.Output // not s.out, since this is a read
		m.Step(machine.Fire{Timer: timer}, &out)
		for _, r := range s.appendSends(nil, &out) {
			all = append(all, Errand{Request: r})
		}
	}
	participant, coordinator := s.participant.Clone(), s.coordinator.Clone()
	for i := range s.branches {
		fire(participant, twopc.InquiryTimer{Txn: s.branches[i].Txn})
	}
	for _, t := range s.coordinator.Transactions() {
		fire(coordinator, twopc.ResendTimer{Txn: t.Txn})
	}
	for i := range s.claims {
		all = append(all, Errand{Request{s.number, Release{s.claims[i].ID}}, s.claims[i].Renewals})
	}
	return all
}
