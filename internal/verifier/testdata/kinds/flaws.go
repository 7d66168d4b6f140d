//go:build proof

package generated

// Each kind below has one flaw. Its comment names the theorem that must fail.

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// Steps fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func strangeMessageNode() kind { return faulty(strangeMessage) }

// Steps fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func pointerMessageNode() kind { return faulty(pointerMessage) }

// Steps fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func strangeRecordNode() kind { return faulty(strangeRecord) }

// Steps fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func strangeReplyNode() kind { return faulty(strangeReply) }

// Steps fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func strangeCommandNode() kind { return faulty(strangeCommand) }

// Refuses fails: the type of an output is in the list Ruled or Harmless
//
//proof:node
func strangeErrorNode() kind { return faulty(strangeError) }

// Steps fails: a message has the number 1
//
//proof:node
func wrongMessageNode() kind { return faulty(wrongMessage) }

// Steps fails: a record has the number 1
//
//proof:node
func wrongRecordNode() kind { return faulty(wrongRecord) }

// Steps fails: a batch has the next number
//
//proof:node
func wrongNumberNode() kind { return faulty(wrongNumber) }

// Steps fails: a batch has at most MaxRecords records
//
//proof:node
func twoRecordsNode() kind { return faulty(twoRecords) }

// Steps fails: the code writes only its own memory
//
//proof:node
func writesProtocolNode() kind { return faulty(writesProtocol) }

// Refuses fails: the code writes only its own memory
//
//proof:node
func writesInCheckNode() kind { return faulty(writesInCheck) }

// Steps fails: a node owns only memory that it has allocated
//
//proof:node
func adoptsProtocolNode() kind { return faulty(adoptsProtocol) }

// Steps fails: nothing else refers to the memory that a machine or a storage owns
//
//proof:node
func lendsMemoryNode() kind { return faulty(lendsMemory) }

// Steps fails: nothing else refers to the memory that a machine or a storage owns
//
//proof:node
func lendsNestedMemoryNode() kind { return faulty(lendsNestedMemory) }

// Steps fails: nothing else refers to the memory that a machine or a storage owns
//
//proof:node
func lendsMemoryInCapacityNode() kind { return faulty(lendsMemoryInCapacity) }

// Steps fails: a node owns only memory that it has allocated
//
//proof:node
func keepsRecordsNode() kind { return faulty(keepsRecords) }

// Steps fails: the node is whole
//
//proof:node
func breaksInvariantNode() kind { return faulty(breaksInvariant) }

// Steps fails: a proof does not call the code under proof, such as (*Node).isWhole
//
//proof:node
func ownSpecification() kind {
	k := sound()
	k.Invariant = func(n *member, _ int) { proof.Assert("whole", n.Machine.isWhole()) }
	return k
}

// Steps fails: Assume is only in Begins, Configured, Assumes and Expects
//
//proof:node
func assumesAfterStep() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { proof.Assume("whole", !n.Machine.broken) }
	return k
}

// Steps fails: Assume is only in Begins, Configured, Assumes and Expects
//
//proof:node
func assumesInInvariant() kind {
	k := sound()
	k.Invariant = func(n *member, _ int) { proof.Assume("whole", !n.Machine.broken) }
	return k
}

// Steps fails: Given is only in lemmas
//
//proof:node
func givenAfterStep() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) {
		proof.Given(func() { proof.Assert("whole", !n.Machine.broken) })
	}
	return k
}

// Steps fails: a proof writes only ghost state, and not generated.Node.broken
//
//proof:node
func repairsMachine() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { n.Machine.broken = false }
	return k
}

// Steps fails: a proof writes only ghost state, and not generated.member.Node.Host.Partial
//
//proof:node
func writesHost() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { n.Partial = 0 }
	return k
}

// Steps fails: a proof writes only ghost state, and not generated.member.ghost
//
//proof:node
func writesInInvariant() kind {
	k := sound()
	k.Invariant = func(n *member, _ int) { n.ghost = 0 }
	return k
}

// Steps fails: a proof does not call the theorems of a Kind
//
//proof:node
func callsTheorem() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { sound().Tolerates(n, n.Epochs, 0) }
	return k
}

// Steps fails: only the theorems of a Kind take any step of the rules
//
//proof:node
func takesAnyStep() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { proof.AnyStep().Take() }
	return k
}

// Starts fails: Rule is only in Stepped, Synced, Crash and Release
//
//proof:node
func ruleAtStart() kind {
	k := sound()
	k.Recovered = func(n *member, _ *machine.Output) { proof.Rule("Phase1b($1, 1)", n.ID) }
	return k
}

// Steps fails: a step applies no rule of the disk
//
//proof:node
func ruleOfDisk() kind {
	k := sound()
	k.Stepped = func(n *member, _ machine.Input, _ *machine.Output) { proof.Rule("Phase1b($1, 1)", n.ID) }
	return k
}

// Syncs fails: a node applies no rule that is reserved for another
//
//proof:node
func ruleOfOther() kind {
	k := sound()
	k.Synced = func(*member, proof.Write) { proof.Rule("Phase1b(7, 1)") }
	return k
}

// Tolerates fails: nothing is proposed
//
//proof:node
func unstableInvariant() kind {
	k := sound()
	k.Invariant = func(*member, int) { proof.Assert("nothing is proposed", proof.Holds("proposed[1] = 0")) }
	return k
}

// Tolerates fails: all epochs are 0
//
//proof:node
func unstableEpochs() kind {
	k := sound()
	k.Invariant = func(n *member, _ int) { proof.Assert("all epochs are 0", n.Epochs(7) == 0) }
	return k
}

// Carries fails: nothing is proposed
//
//proof:node
func unstableDisk() kind {
	k := sound()
	k.Stored = func(*member, int) { proof.Assert("nothing is proposed", proof.Holds("proposed[1] = 0")) }
	return k
}

// Steps fails: the ghost is 0
//
//proof:node
func overwrittenDisk() kind {
	k := sound()
	k.Stored = func(n *member, _ int) { proof.Assert("the ghost is 0", n.ghost == 0) }
	return k
}

// Starts fails: the node is broken
//
//proof:node
func unfoundedInvariant() kind {
	k := sound()
	k.Invariant = func(n *member, _ int) { proof.Assert("the node is broken", n.Machine.broken) }
	return k
}

// Syncs fails: the ghost is 0
//
//proof:node
func unfoundedPersisted() kind {
	k := sound()
	k.Persisted = func(n *member, _ machine.Seq) { proof.Assert("the ghost is 0", n.ghost == 0) }
	return k
}

// Syncs fails: an epoch only grows
//
//proof:node
func fallingEpoch() kind {
	k := sound()
	k.Epoch = func(*member) uint64 { return 0 }
	return k
}

// Syncs fails: the storage accepts the record
//
//proof:node
func anyRecord() kind {
	k := sound()
	k.Records = proof.Outputs[*member, int, proof.Write]{Harmless: proof.List(Known{})}
	return k
}

// Sends fails: a message has the number 1
//
//proof:node
func anyMessage() kind {
	k := sound()
	k.Messages = proof.Outputs[*member, int, machine.Send]{Harmless: proof.List(Known{})}
	return k
}

// Sends fails: a message overtakes others only as it is
//
//proof:node
func changedMessage() kind {
	k := sound()
	k.Messages.Ruled = proof.List(Known{}, Hasty{})
	return k
}

// Steps fails: the verifier cannot execute this: an output that contains an interface
//
//proof:node
func wrappedMessage() kind {
	k := sound()
	k.Messages.Harmless = proof.List(Wrapper{})
	return k
}

// Delivers fails: nothing is proposed
//
//proof:node
func unstableMessage() kind {
	k := sound()
	k.Network.Sent = func(proof.Envelope) { proof.Assert("nothing is proposed", proof.Holds("proposed[1] = 0")) }
	return k
}

// Steps fails: MachineMemory has the machine's slices of the types that an Output has
//
//proof:node
func hidesRecords() kind {
	k := faulty(keepsRecords)
	k.MachineMemory = nil
	return k
}

// Builds fails: the list is empty
//
//proof:node
func unfoundedProtocol() kind {
	k := sound()
	k.New = proof.Constructs(New, nil, func(p *Protocol) { proof.Assert("the list is empty", len(p.list) == 0) })
	return k
}

type keeper struct {
	proof.Node[*Protocol, *Keeper, *Storage]
}

// Steps fails: the verifier cannot execute this: a machine that can keep memory of its host, in generated.Keeper.storage
//
//proof:node
func keepsStorage() proof.Kind[*keeper, int] { return proof.Kind[*keeper, int]{} }

type sharer struct {
	proof.Node[*Sharer, *Node, *Storage]
}

// Recovers fails: nothing else refers to the memory that a machine or a storage owns
//
//proof:node
func sharesStorage() proof.Kind[*sharer, int] {
	return proof.Kind[*sharer, int]{StorageMemory: func(n *sharer) { proof.Own(n.Storage.stored) }}
}
