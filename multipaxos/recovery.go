package multipaxos

import "github.com/tenet-go/tenet/machine"

// recoverNode makes a node from its storage (action Recover in
// spec/multipaxos/MultiPaxos.tla). The application begins with the snapshot, and
// applies what the node has written down as chosen. A leader will tell the node
// what else is chosen.
func recoverNode(c *Config, id machine.NodeID, s *Storage, out *machine.Output) *Node {
	out.Action = ActionRecover
	n := &Node{
		config: c, id: id,
		promised: s.promised, snapshot: s.snapshot, log: s.log.clone(), incoming: s.incoming, chosen: s.snapshot.Index,
		life: s.life, snapshotRoster: s.roster,
	}
	if s.life == 0 && s.promised.Round == 0 {
		n.life = c.Join
	}
	if c.lease > 0 {
		n.grant.Unknown = true
		out.SetTimer(StartTimer)
	}
	n.adopt(c.first.or(s.roster), out)
	if s.snapshot.Index > 0 {
		out.Apply(RestoreSnapshot{s.snapshot}, 0)
	}
	n.choose(s.chosen, out)
	out.SetTimer(ElectionTimer)
	return n
}
